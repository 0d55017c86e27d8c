internal import Sharding
internal import Synchronization
internal import Timing

/// The results of recent verifications. Each thread keeps those that it has used last, so most requests take no
/// shared lock. A credential is still verified only once for all threads.
final class CredentialCache<Key: Hashable & Sendable, Value: Sendable>: Sendable {
  private typealias Entry = (value: Value, from: Int64, until: Int64)

  private let all: Mutex<ExpiringCache<Key, Entry>>
  private let recent: PerThread<ExpiringCache<Key, Value>>

  init(capacity: Int) {
    all = Mutex(ExpiringCache(capacity: capacity))
    recent = PerThread(ExpiringCache(capacity: capacity / 8))
  }

  func value(_ key: Key, now: Int64) -> Value? {
    if let value = recent.withOwn({ $0.value(key, now: now) }) { return value }
    guard let entry = all.withLock({ $0.value(key, now: now) }) else { return nil }
    recent.withOwn { $0.set(key, entry.value, now: entry.from, until: entry.until) }
    return entry.value
  }

  func set(_ key: Key, _ value: Value, now: Int64, until: Int64) {
    all.withLock { $0.set(key, (value, now, until), now: now, until: until) }
  }
}
