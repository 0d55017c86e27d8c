internal import Bytes

/// Finds a key's number without going through the order: open addressing over the keys of one `KeyTree`, which
/// only ever gains keys. Looking a key up is the most frequent thing that applying a command does.
///
/// Invariants: at most half of `places` is taken; a place holds its key's hash and the key's number plus one, or 0.
struct KeyTable: ~Copyable {
  struct Entry {
    var key: ByteArena.Location
    /// The index of the key's newest version.
    var head: Int32
  }

  enum Found {
    case number(Int)
    /// Where the key belongs; valid until the next change.
    case free(place: Int)
  }

  private var keys = ByteArena()
  /// By number.
  private(set) var entries = UniqueBuffer<Entry>()
  private var places = UniqueBuffer<UInt64>()

  var placeCount: Int { places.count }

  func find(_ key: HashedKey) -> Found {
    guard !places.isEmpty else { return .free(place: 0) }
    let mask = places.count - 1
    var place = Int(key.hash) & mask
    while true {
      let held = places[place]
      if held == 0 { return .free(place: place) }
      if held >> 32 == key.hash {
        let number = Int(UInt32(truncatingIfNeeded: held)) - 1
        if compare(number, key.bytes) == 0 { return .number(number) }
      }
      place = (place + 1) & mask
    }
  }

  /// Reads the first place at which `find` looks for this hash, for `Generation.prefetch`. The table must not be empty.
  func home(of hash: UInt32) -> Int { Int(truncatingIfNeeded: places[Int(hash) & (places.count - 1)]) }

  /// Returns the number of the first key with this hash. The table must not be empty.
  func likelyNumber(of hash: UInt32) -> UInt32? {
    var place = Int(hash) & (places.count - 1)
    while places[place] != 0 {
      if places[place] >> 32 == hash { return UInt32(truncatingIfNeeded: places[place]) - 1 }
      place = (place + 1) & (places.count - 1)
    }
    return nil
  }

  /// The index of the newest version of a key that `find` has looked for; -1: it is not here.
  func head(_ found: Found) -> Int32 {
    if case .number(let number) = found { entries[number].head } else { -1 }
  }

  func key(_ number: Int) -> [UInt8] { keys.value(entries[number].key).array }

  func length(ofKey number: Int) -> Int { Int(entries[number].key.count) }

  /// The pointer is valid only within `body`.
  @inline(__always)
  func withKey<R>(_ number: Int, _ body: (UnsafeRawBufferPointer) -> R) -> R {
    keys.withBytes(entries[number].key, body)
  }

  /// Compares the key of this number with `key`, as `KeyOrder` does.
  func compare(_ number: Int, _ key: UnsafeRawBufferPointer) -> Int {
    withKey(number) { KeyOrder.compare($0, key) }
  }

  mutating func setHead(_ head: Int32, of number: Int) { entries[number].head = head }

  /// Gives `key` the next number. `place` is what `find` returned for it.
  mutating func insert(_ key: HashedKey, head: Int32, at place: Int) {
    entries.append(Entry(key: keys.add(copying: key.bytes), head: head))
    let held = UInt64(key.hash) << 32 | UInt64(entries.count)
    if entries.count * 2 > places.count {
      grow()
      insert(held)
    } else {
      precondition(places[place] == 0, "the key's slot in the table is already occupied")
      places[place] = held
    }
  }

  private mutating func grow() {
    let grown = UniqueBuffer<UInt64>(repeating: 0, count: max(64, places.count * 2))
    let old = exchange(&places, with: grown)
    for place in old.indices where old[place] != 0 { insert(old[place]) }
  }

  private mutating func insert(_ held: UInt64) {
    let mask = places.count - 1
    var place = Int(held >> 32) & mask
    while places[place] != 0 { place = (place + 1) & mask }
    places[place] = held
  }
}
