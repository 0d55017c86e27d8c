internal import NIOCore
internal import PKI

/// The results of reviews, each until it expires. Keys are kept as digests, so no token stays in memory.
///
/// Invariant: it has at most `capacity` entries. When it is full, those that expire first are dropped.
struct ReviewCache<Value: Sendable>: Sendable {
  private let capacity: Int
  private var entries: [[UInt8]: (value: Value, expiry: NIODeadline)] = [:]

  init(capacity: Int = 512) { self.capacity = capacity }

  func value(for key: [UInt8], now: NIODeadline) -> Value? {
    entries[SHA256.hash(key)].flatMap { $0.expiry > now ? $0.value : nil }
  }

  mutating func insert(_ value: Value, for key: [UInt8], until expiry: NIODeadline) {
    entries[SHA256.hash(key)] = (value, expiry)
    if entries.count > capacity, let first = entries.min(by: { $0.value.expiry < $1.value.expiry }) {
      entries[first.key] = nil
    }
    assert(entries.count <= capacity)
  }
}
