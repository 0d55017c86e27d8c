internal import NIOCore
internal import PKI
internal import Timing

/// The results of reviews, each until it expires. Keys are kept as digests, so no token stays in memory.
///
/// Refusals have a cache of their own, so that a flood of them cannot push out the other results.
struct ReviewCache<Value: Sendable>: Sendable {
  private var accepted: ExpiringCache<[UInt8], Value>
  private var refused: ExpiringCache<[UInt8], Value>

  init(capacity: Int = 512) {
    accepted = ExpiringCache(capacity: capacity)
    refused = ExpiringCache(capacity: capacity)
  }

  mutating func value(for key: [UInt8], now: NIODeadline) -> Value? {
    let (digest, time) = (SHA256.hash(key), Int64(clamping: now.uptimeNanoseconds))
    if let value = refused.value(digest, now: time) { return value }
    return accepted.value(digest, now: time)
  }

  mutating func insert(_ value: Value, for key: [UInt8], isRefusal: Bool, until expiry: NIODeadline) {
    let (digest, until) = (SHA256.hash(key), Int64(clamping: expiry.uptimeNanoseconds))
    // The clock is monotonic, so an entry needs no start. Two reviews of one key can be in flight at once, and
    // the result that comes last wins.
    if isRefusal {
      refused.set(digest, value, now: 0, until: until)
      Self.expire(digest, in: &accepted)
    } else {
      accepted.set(digest, value, now: 0, until: until)
      Self.expire(digest, in: &refused)
    }
  }

  /// Adds no key, so that a refusal still cannot push out another result.
  private static func expire(_ digest: [UInt8], in cache: inout ExpiringCache<[UInt8], Value>) {
    if let value = cache.value(digest, now: 0) { cache.set(digest, value, now: 0, until: 0) }
  }
}
