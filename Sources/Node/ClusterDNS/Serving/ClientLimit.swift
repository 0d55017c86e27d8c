internal import KubeObject

/// Counts what clients have in progress, so that one pod cannot use up what all share.
struct ClientLimit {
  let total: Int
  let perClient: Int
  private var counts: [IPAddress: Int] = [:]
  private var sum = 0

  init(total: Int, perClient: Int) {
    self.total = total
    self.perClient = perClient
  }

  mutating func acquire(for client: IPAddress) -> Bool {
    guard sum < total, counts[client, default: 0] < perClient else { return false }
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
