internal import PKI

/// Answers that hold for a while, in bounded memory: of two generations the older one goes when the younger
/// is full. What is still asked for moves into the younger.
package struct ExpiringCache<Value: Sendable>: Sendable {
  private struct Entry: Sendable {
    let value: Value
    /// In the unit of the caller's clock.
    let from: Int64
    let until: Int64
  }

  private let capacity: Int
  private var young: [Digest: Entry] = [:]
  private var old: [Digest: Entry] = [:]

  /// At most twice `capacity` answers are held.
  package init(capacity: Int) { self.capacity = capacity }

  /// nil as well when the clock went back behind the moment at which the answer was found.
  package mutating func value(_ key: Digest, now: Int64) -> Value? {
    let entry: Entry
    if let known = young[key] {
      entry = known
    } else if let known = old[key] {
      entry = known
      insert(key, known)
    } else {
      return nil
    }
    return entry.from <= now && now < entry.until ? entry.value : nil
  }

  package mutating func set(_ key: Digest, _ value: Value, now: Int64, until: Int64) {
    insert(key, Entry(value: value, from: now, until: until))
  }

  private mutating func insert(_ key: Digest, _ entry: Entry) {
    if young.count >= capacity {
      old = young
      young = [:]
    }
    young[key] = entry
  }
}

/// A SHA-256.
package struct Digest: Sendable, Hashable {
  let bytes: [UInt8]

  package init(of bytes: [UInt8]) { self.bytes = SHA256.hash(bytes) }

  /// The texts are separated by a byte that UTF-8 never has.
  package init(of texts: [String]) { self.init(of: Array(texts.map(\.utf8).joined(separator: [0xFF]))) }

  /// The bytes are random enough as they are.
  package func hash(into hasher: inout Hasher) {
    hasher.combine(bytes.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
  }
}
