/// Shares the connections or flows of the proxy in user space among namespaces. Each can take four fifths of what the
/// others leave, so some are free for the next (Choudhury and Hahne, 1998).
struct SocketShares: Sendable {
  private var free: Int
  /// Invariant: no count is 0.
  private var counts: [String: Int] = [:]

  init(capacity: Int) { free = capacity }

  /// Returns false if the namespace has its share.
  mutating func acquire(for namespace: String) -> Bool {
    guard counts[namespace, default: 0] < 4 * free else { return false }
    counts[namespace, default: 0] += 1
    free -= 1
    return true
  }

  mutating func release(for namespace: String) {
    guard let count = counts[namespace] else { preconditionFailure("a socket was released twice") }
    counts[namespace] = count > 1 ? count - 1 : nil
    free += 1
  }
}
