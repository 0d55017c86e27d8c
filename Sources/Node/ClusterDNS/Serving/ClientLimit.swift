internal import KubeObject

/// Counts what clients have in progress, so that one pod cannot use up what all share.
struct ClientLimit {
  private static let reservePerClient = 4

  let total: Int
  let perClient: Int
  /// Beyond `total`, for clients that have only a few. Several pods together then cannot shut out the others.
  let reserve: Int
  private var counts: [IPAddress: Int] = [:]
  private var sum = 0

  init(total: Int, perClient: Int, reserve: Int = 0) {
    self.reserve = reserve
    self.total = total
    self.perClient = perClient
  }

  mutating func acquire(for client: IPAddress) -> Bool {
    let allowed = sum < total ? perClient : Self.reservePerClient
    guard sum < total + reserve, counts[client, default: 0] < allowed else { return false }
    counts[client, default: 0] += 1
    sum += 1
    return true
  }

  mutating func release(for client: IPAddress) {
    guard let count = counts[client] else { preconditionFailure("released without being acquired") }
    counts[client] = count > 1 ? count - 1 : nil
    sum -= 1
  }
}
