/// Counts what clients have in progress, so that one of them cannot use up what all share.
struct ClientLimit<Client: Hashable & Sendable>: Sendable {
  let total: Int
  let perClient: Int
  /// Beyond `total`, for clients that have fewer than `reservePerClient`. Several together then cannot shut out the others.
  let reserve: Int
  let reservePerClient: Int
  private var counts: [Client: Int] = [:]
  private var sum = 0

  init(total: Int, perClient: Int, reserve: Int = 0, reservePerClient: Int = 4) {
    self.reserve = reserve
    self.reservePerClient = reservePerClient
    self.total = total
    self.perClient = perClient
  }

  var isIdle: Bool { sum == 0 }

  mutating func acquire(for client: Client) -> Bool {
    let allowed = sum < total ? perClient : reservePerClient
    guard sum < total + reserve, counts[client, default: 0] < allowed else { return false }
    counts[client, default: 0] += 1
    sum += 1
    return true
  }

  mutating func release(for client: Client) {
    guard let count = counts[client] else { preconditionFailure("released without being acquired") }
    counts[client] = count > 1 ? count - 1 : nil
    sum -= 1
  }
}
