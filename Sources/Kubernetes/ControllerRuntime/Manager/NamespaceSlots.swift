/// Limits the work in progress, so that a namespace whose requests are slow cannot hold up the others.
///
/// All namespaces share `limit` slots. Half as many again are reserved for namespaces that have none.
struct NamespaceSlots: Sendable {
  private let limit: Int
  private var counts: [String: Int] = [:]
  private var total = 0

  init(limit: Int) { self.limit = limit }

  var isExhausted: Bool { total >= limit + limit / 2 }

  func admits(_ namespace: String) -> Bool { total < limit || (!isExhausted && counts[namespace] == nil) }

  mutating func acquire(for namespace: String) {
    counts[namespace, default: 0] += 1
    total += 1
  }

  mutating func release(for namespace: String) {
    guard let count = counts[namespace] else {
      preconditionFailure("a slot is released that was not acquired")
    }
    counts[namespace] = count > 1 ? count - 1 : nil
    total -= 1
  }

  mutating func releaseAll() { (counts, total) = ([:], 0) }
}
