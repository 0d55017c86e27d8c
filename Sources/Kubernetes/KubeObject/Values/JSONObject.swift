/// The fields of an object, in the order in which they were written or set. A field that is removed may leave a gap.
///
/// `@unchecked Sendable`: the storage is copied before a change, unless this value is its only owner.
package struct JSONObject: @unchecked Sendable {
  /// Managed fields are mostly empty objects, which need no memory.
  private var storage: FieldStorage?

  package init() {}

  package init(minimumCapacity: Int) {
    if minimumCapacity > 0 { storage = .make(capacity: minimumCapacity) }
  }

  package var count: Int { storage.map { $0.header.count &- $0.header.gaps } ?? 0 }
  package var isEmpty: Bool { count == 0 }
  package var keys: [String] { map(\.key) }

  /// The positions of the fields, with those of gaps among them. Removing a field invalidates them.
  var positions: Range<Int> { 0..<(storage?.header.count ?? 0) }

  /// For an object that has a position.
  @inline(__always)
  private var fields: FieldStorage {
    guard let storage else { preconditionFailure("an empty object has no positions") }
    return storage
  }

  func key(at position: Int) -> String { fields[position].key }

  func isGapOrNull(at position: Int) -> Bool {
    switch fields[position].value {
    case .none, .null: true
    default: false
    }
  }

  /// Returns nil for a gap.
  func value(at position: Int) -> JSONValue? { fields[position].value }

  @inline(__always)
  func position(_ key: String) -> Int? { storage?.position(key) }

  /// Makes the storage this value's own, with room for `more` fields. Positions stay as they are.
  @inline(__always)
  private mutating func prepare(adding more: Int = 0) {
    let isOwn = isKnownUniquelyReferenced(&storage)
    if !isOwn || fields.header.capacity &- fields.header.count < more { reallocate(moves: isOwn) }
  }

  @inline(never)
  private mutating func reallocate(moves: Bool) {
    let count = positions.count
    storage = storage?.copy(capacity: moves ? count * 2 + 2 : count + 2, moves: moves) ?? .make(capacity: 4)
  }

  /// Changes the value of a field in place.
  @inline(__always)
  mutating func update<Result>(at position: Int, _ body: (inout JSONValue) throws -> Result) rethrows
    -> Result
  {
    prepare()
    var value = fields[position].value.take() ?? .null
    defer { fields[position].value = value }
    return try body(&value)
  }

  package subscript(_ key: String) -> JSONValue? {
    get {
      guard let storage, let at = storage.position(key) else { return nil }
      return storage[at].value
    }
    set {
      if let newValue {
        _ = insert(key, newValue)
      } else if let at = position(key) {
        prepare()
        fields.remove(at: at)
      }
    }
    _modify {
      let at = position(key)
      var value: JSONValue?
      if let at {
        prepare()
        swap(&value, &fields[at].value)
      }
      defer {
        if let at {
          swap(&value, &fields[at].value)
          if fields[at].isGap { fields.remove(at: at) }
        } else if let value {
          append(key, value)
        }
      }
      yield &value
    }
  }

  @discardableResult
  package mutating func removeValue(forKey key: String) -> JSONValue? {
    guard let at = position(key) else { return nil }
    prepare()
    let value = fields[at].value
    fields.remove(at: at)
    return value
  }

  /// Sets a field; true when there was one of that name already. For parsers, which tell of such.
  mutating func insert(_ key: String, _ value: consuming JSONValue) -> Bool {
    if let at = position(key) {
      prepare()
      fields[at].value = value
      return true
    }
    append(key, value)
    return false
  }

  /// Changes the fields where they stand; those for which `body` returns false go.
  package mutating func edit<Failure: Error>(
    _ body: (_ key: String, _ value: inout JSONValue) throws(Failure) -> Bool
  ) throws(Failure) {
    if isEmpty { return }
    prepare()
    let fields = fields
    for at in positions {
      // Taken out, so that it is changed in place instead of copied.
      guard var value = fields[at].value.take() else { continue }
      do throws(Failure) {
        if try body(fields[at].key, &value) { fields[at].value = value } else { fields.clear(at) }
      } catch {
        fields[at].value = value
        throw error
      }
    }
    fields.closeGaps()
  }

  /// Adds a field without looking for its name, which must not be present yet.
  package mutating func append(_ key: consuming String, _ value: consuming JSONValue) {
    prepare(adding: 1)
    fields.append(key, value)
  }

  /// Whether `sorted()` would keep the order. It may be false for a sorted object with gaps.
  package var isSorted: Bool {
    positions.dropFirst().allSatisfy { ExactText(key(at: $0 - 1)) < ExactText(key(at: $0)) }
  }

  /// In the byte order of the keys, as Go writes its maps.
  package func sorted() -> [(key: String, value: JSONValue)] {
    var fields = Array(self)
    fields.sort { ExactText($0.key) < ExactText($1.key) }
    return fields
  }
}

extension JSONObject: Sequence {
  package struct Iterator: IteratorProtocol {
    fileprivate let storage: FieldStorage?
    fileprivate var position = 0

    package mutating func next() -> (key: String, value: JSONValue)? {
      guard let storage else { return nil }
      while position < storage.header.count {
        position &+= 1
        if let value = storage[position &- 1].value { return (storage[position &- 1].key, value) }
      }
      return nil
    }
  }

  package func makeIterator() -> Iterator { Iterator(storage: storage) }

  package var underestimatedCount: Int { count }
}

/// Order doesn't count.
extension JSONObject: Equatable {
  package static func == (one: JSONObject, other: JSONObject) -> Bool {
    guard one.count == other.count else { return false }
    // What a change left alone is still shared.
    guard let left = one.storage, let right = other.storage, left !== right else { return true }
    for at in one.positions where !left[at].isGap {
      // Two versions of an object mostly have their fields in the same order.
      let isAligned =
        at < right.header.count && right[at].tag == left[at].tag && right.isField(at, left[at].key)
      guard let there = isAligned ? at : right.position(left[at].key), left[at].value == right[there].value
      else { return false }
    }
    return true
  }
}

extension JSONObject: ExpressibleByDictionaryLiteral {
  package init(dictionaryLiteral elements: (String, JSONValue)...) {
    self.init(minimumCapacity: elements.count)
    for (key, value) in elements { self[key] = value }
  }
}
