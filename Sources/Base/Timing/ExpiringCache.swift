/// Values that are valid for a while, in bounded memory. It reads no clock: times are in the caller's unit.
///
/// It has two generations, and drops the older one when the younger is full. An entry that is read moves into
/// the younger. The type is public and inlinable so that it is specialized, because every request to the API
/// server reads one.
public struct ExpiringCache<Key: Hashable & Sendable, Value: Sendable>: Sendable {
  @usableFromInline typealias Entry = (value: Value, from: Int64, until: Int64)

  @usableFromInline let capacity: Int
  @usableFromInline var young: [Key: Entry]
  @usableFromInline var old: [Key: Entry]

  /// Creates a cache that holds at most twice `capacity` values.
  @inlinable
  public init(capacity: Int) {
    self.capacity = capacity
    young = [:]
    old = [:]
  }

  /// Returns nil if the value has expired, and also if the clock has gone back to before it was set.
  @inlinable
  public mutating func value(_ key: Key, now: Int64) -> Value? {
    let entry: Entry
    if let known = young[key] {
      entry = known
    } else if let known = old[key] {
      entry = known
      insert(key, known)
    } else {
      return nil
    }
    guard entry.from <= now, now < entry.until else { return nil }
    return entry.value
  }

  @inlinable
  public mutating func set(_ key: Key, _ value: Value, now: Int64, until: Int64) {
    insert(key, (value: value, from: now, until: until))
  }

  @inlinable
  mutating func insert(_ key: Key, _ entry: Entry) {
    if young.count >= capacity {
      old = young
      young = [:]
    }
    young[key] = entry
  }
}
