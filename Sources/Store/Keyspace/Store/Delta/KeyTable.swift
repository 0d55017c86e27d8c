internal import Bytes

/// Finds a key's number without going through the order: open addressing over the keys of one `KeyTree`, which
/// only ever gains keys. Looking a key up is the most frequent thing that applying a command does.
///
/// The hash is the standard library's, seeded anew in each process, so that nobody can choose keys that collide;
/// nothing that is seen outside depends on it.
///
/// Invariants: at most half of `places` is taken; a place holds the upper half of its key's hash and the key's
/// number plus one, or 0.
struct KeyTable {
  private var keys = ByteArena()
  /// By number: the key, and the index of its newest version.
  private(set) var entries: ContiguousArray<(key: ByteArena.Location, head: Int32)> = []
  private(set) var places: ContiguousArray<UInt64> = []

  enum Found {
    case number(Int)
    /// Where the key belongs; valid until the next change.
    case free(place: Int, tag: UInt64)
  }

  func find(_ key: [UInt8]) -> Found {
    let hash = KeyTable.hash(key)
    let tag = hash & ~0xFFFF_FFFF
    guard !places.isEmpty else { return .free(place: 0, tag: tag) }
    let mask = places.count - 1
    var place = Int(truncatingIfNeeded: hash >> 32) & mask
    while true {
      let held = places[place]
      if held == 0 { return .free(place: place, tag: tag) }
      if held & ~0xFFFF_FFFF == tag {
        let number = Int(truncatingIfNeeded: held & 0xFFFF_FFFF) - 1
        if compare(number, key) == 0 { return .number(number) }
      }
      place = (place + 1) & mask
    }
  }

  func key(_ number: Int) -> [UInt8] { keys.value(entries[number].key).array }

  /// The pointer is valid only within `body`.
  func withKey<R>(_ number: Int, _ body: (UnsafeRawBufferPointer) -> R) -> R {
    keys.withBytes(entries[number].key, body)
  }

  /// Compares the key of this number with `key`, as `KeyOrder` does.
  func compare(_ number: Int, _ key: [UInt8]) -> Int {
    withKey(number) { own in key.withUnsafeBytes { KeyOrder.compare(own, $0) } }
  }

  /// Returns the head before.
  mutating func exchange(_ number: Int, head: Int32) -> Int32 {
    Swift.exchange(&entries[number].head, with: head)
  }

  /// Gives `key` the next number. `place` and `tag` are what `find` returned for it.
  mutating func insert(_ key: [UInt8], head: Int32, at place: Int, tag: UInt64) {
    entries.append((keys.add(SharedBytes(key)), head))
    let held = tag | UInt64(entries.count)
    if entries.count * 2 > places.count {
      grow()
      insert(held)
    } else {
      precondition(places[place] == 0, "the key's slot in the table is already occupied")
      places[place] = held
    }
  }

  private mutating func grow() {
    let old = places
    places = ContiguousArray(repeating: 0, count: max(64, old.count * 2))
    for held in old where held != 0 { insert(held) }
  }

  private mutating func insert(_ held: UInt64) {
    let mask = places.count - 1
    var place = Int(truncatingIfNeeded: held >> 32) & mask
    while places[place] != 0 { place = (place + 1) & mask }
    places[place] = held
  }

  private static func hash(_ key: [UInt8]) -> UInt64 {
    var hasher = Hasher()
    key.withUnsafeBytes { hasher.combine(bytes: $0) }
    return UInt64(bitPattern: Int64(hasher.finalize()))
  }
}
