/// Shares out the handshakes that a listener starts in each second among the clients' addresses.
///
/// One address gets half of the rate. Once the rate is used up, a reserve of the same size serves addresses that
/// have had next to nothing. Trusted addresses have a rate and a reserve of their own, so no number of strangers
/// keeps them out.
///
/// Invariant: at most four times the rate is admitted in a second, and only admitted addresses take memory.
struct HandshakeBudget {
  private struct Pool {
    var total = 0
    var counts: [String: Int] = [:]

    mutating func admit(_ address: String, rate: Int) -> Bool {
      let share = total < rate ? rate - rate / 2 : total / 2 < rate ? HandshakeBudget.reservedShare : 0
      guard counts[address, default: 0] < share else { return false }
      counts[address, default: 0] += 1
      total += 1
      return true
    }
  }

  private static let reservedShare = 2
  private static let maxTrusted = 256

  private let rate: Int
  private var second: UInt64 = 0
  private var pools = (trusted: Pool(), others: Pool())
  /// The most recently trusted address is the last.
  private var trusted: [String] = []

  init(rate: Int) {
    self.rate = rate
  }

  /// Returns whether a handshake may start, and counts it if so.
  mutating func admit(_ address: String, second now: UInt64) -> Bool {
    guard rate < .max else { return true }
    if now != second { (second, pools) = (now, (Pool(), Pool())) }
    if trusted.contains(address) { return pools.trusted.admit(address, rate: rate) }
    return pools.others.admit(address, rate: rate)
  }

  mutating func trust(_ address: String) {
    trusted.removeAll { $0 == address }
    if trusted.count == Self.maxTrusted { trusted.removeFirst() }
    trusted.append(address)
  }
}
