/// The fields of an object, in the order in which they were written or set. A field that is removed leaves a gap
/// until there are as many gaps as fields, so that each change costs the same, however many there are.
package struct JSONObject: Sendable {
  @usableFromInline
  struct Field: Sendable {
    let key: String
    /// nil: a gap.
    var value: JSONValue?
    /// The key's length and its last byte. It tells most keys apart, and lies where else there would be padding.
    let tag: UInt32

    var isGap: Bool { if case .none = value { true } else { false } }

    @inline(__always)
    static func tag(of key: String) -> UInt32 {
      let bytes = key.utf8
      // The view's own `last` is not inlined.
      let last = bytes.withContiguousStorageIfAvailable { $0.last } ?? bytes.last
      return UInt32(truncatingIfNeeded: bytes.count) &<< 8 | UInt32(last ?? 0)
    }
  }

  /// Few fields are found by looking at each.
  private static let indexedAbove = 32

  private var fields: [Field] = []
  private var gaps = 0
  /// Where each key is; there whenever `fields` are more than `indexedAbove`.
  private var index: [ExactText: Int]?

  package init() {}

  package init(minimumCapacity: Int) {
    // Managed fields are mostly empty objects, which need no memory.
    if minimumCapacity > 0 { fields.reserveCapacity(minimumCapacity) }
  }

  package var count: Int { fields.count - gaps }
  package var isEmpty: Bool { count == 0 }
  package var keys: [String] { map(\.key) }

  /// The positions of the fields, with those of gaps among them. Removing a field invalidates them.
  var positions: Range<Int> { fields.indices }

  func key(at position: Int) -> String { fields[position].key }

  func isGapOrNull(at position: Int) -> Bool {
    switch fields[position].value {
    case .none, .null: true
    default: false
    }
  }

  /// Returns nil for a gap.
  func value(at position: Int) -> JSONValue? { fields[position].value }

  /// Changes the value of a field in place.
  @inline(__always)
  mutating func update<Result>(at position: Int, _ body: (inout JSONValue) throws -> Result) rethrows
    -> Result
  {
    var value = fields[position].value.take() ?? .null
    defer { fields[position].value = value }
    return try body(&value)
  }

  @inline(__always)
  func position(_ key: String) -> Int? {
    if fields.count > Self.indexedAbove { return indexedPosition(key) }
    if fields.isEmpty { return nil }
    let tag = Field.tag(of: key)
    var at = 0
    while at < fields.count {
      if fields[at].tag == tag, isField(at, key) { return at }
      at &+= 1
    }
    return nil
  }

  @inline(never)
  private func indexedPosition(_ key: String) -> Int? { index?[ExactText(key)] }

  @inline(never)
  private func isField(_ at: Int, _ key: String) -> Bool {
    exactly(fields[at].key, key) && (gaps == 0 || !fields[at].isGap)
  }

  package subscript(_ key: String) -> JSONValue? {
    get {
      guard let at = position(key) else { return nil }
      return fields[at].value
    }
    set {
      if let at = position(key) {
        if let newValue { fields[at].value = newValue } else { remove(at: at) }
      } else if let newValue {
        append(key, newValue)
      }
    }
    _modify {
      let at = position(key)
      var value: JSONValue?
      if let at { swap(&value, &fields[at].value) }
      defer {
        if let at {
          swap(&value, &fields[at].value)
          if fields[at].isGap { remove(at: at) }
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
    let value = fields[at].value
    remove(at: at)
    return value
  }

  /// Sets a field; true when there was one of that name already. For parsers, which tell of such.
  mutating func insert(_ key: String, _ value: consuming JSONValue) -> Bool {
    if let at = position(key) {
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
    for at in fields.indices {
      // Taken out, so that it is changed in place instead of copied.
      guard var value = fields[at].value.take() else { continue }
      let key = fields[at].key
      do throws(Failure) {
        if try body(key, &value) {
          fields[at].value = value
        } else {
          gaps += 1
          index?[ExactText(key)] = nil
        }
      } catch {
        fields[at].value = value
        throw error
      }
    }
    closeGaps()
  }

  /// Adds a field without looking for its name, which must not be present yet.
  package mutating func append(_ key: consuming String, _ value: consuming JSONValue) {
    index?[ExactText(copy key)] = fields.count
    let tag = Field.tag(of: key)
    fields.append(Field(key: key, value: value, tag: tag))
    if fields.count > Self.indexedAbove, index == nil { buildIndex() }
  }

  private mutating func remove(at position: Int) {
    index?[ExactText(fields[position].key)] = nil
    if position == fields.count - 1 {
      fields.removeLast()
    } else {
      fields[position].value = nil
      gaps += 1
    }
    closeGaps()
  }

  private mutating func closeGaps() {
    guard gaps > count else { return }
    fields.removeAll(where: \.isGap)
    gaps = 0
    index = nil
    if fields.count > Self.indexedAbove { buildIndex() }
  }

  private mutating func buildIndex() {
    var built: [ExactText: Int] = [:]
    built.reserveCapacity(fields.count * 2)
    for (at, field) in fields.enumerated() where !field.isGap { built[ExactText(field.key)] = at }
    index = built
  }

  /// Whether `sorted()` would keep the order. It may be false for a sorted object with gaps.
  package var isSorted: Bool {
    fields.indices.dropFirst().allSatisfy { ExactText(fields[$0 - 1].key) < ExactText(fields[$0].key) }
  }

  /// In the byte order of the keys, as Go writes its maps.
  package func sorted() -> [(key: String, value: JSONValue)] {
    self.map { ($0.key, $0.value) }.sorted { ExactText($0.key) < ExactText($1.key) }
  }
}

extension JSONObject: Sequence {
  package struct Iterator: IteratorProtocol {
    private var fields: IndexingIterator<[Field]>

    fileprivate init(_ fields: [Field]) { self.fields = fields.makeIterator() }

    package mutating func next() -> (key: String, value: JSONValue)? {
      while let field = fields.next() {
        if let value = field.value { return (field.key, value) }
      }
      return nil
    }
  }

  package func makeIterator() -> Iterator { Iterator(fields) }

  package var underestimatedCount: Int { count }
}

/// Order doesn't count.
extension JSONObject: Equatable {
  package static func == (one: JSONObject, other: JSONObject) -> Bool {
    guard one.count == other.count else { return false }
    // What a change left alone is still shared.
    let isShared = one.fields.withUnsafeBufferPointer { left in
      other.fields.withUnsafeBufferPointer { $0.baseAddress == left.baseAddress }
    }
    if isShared { return true }
    return one.fields.indices.allSatisfy { at in
      if one.fields[at].isGap { return true }
      // Two versions of an object mostly have their fields in the same order.
      let isAligned =
        at < other.fields.count && other.fields[at].tag == one.fields[at].tag
        && other.isField(at, one.fields[at].key)
      guard let there = isAligned ? at : other.position(one.fields[at].key) else { return false }
      return one.fields[at].value == other.fields[there].value
    }
  }
}

extension JSONObject: ExpressibleByDictionaryLiteral {
  package init(dictionaryLiteral elements: (String, JSONValue)...) {
    self.init(minimumCapacity: elements.count)
    for (key, value) in elements { self[key] = value }
  }
}
