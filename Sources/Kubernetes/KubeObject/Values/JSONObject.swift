/// The members of an object, in the order in which they were written or set. A member that is removed leaves a gap
/// until there are as many gaps as members, so that each change costs the same, however many there are.
package struct JSONObject: Sendable {
  @usableFromInline
  struct Member: Sendable {
    let key: String
    /// nil: a gap.
    var value: JSONValue?
    /// Of the key: it tells most of them apart, and lies where else there would be padding.
    let length: UInt32

    var isGap: Bool { if case .none = value { true } else { false } }

    @inline(__always)
    static func length(of key: String) -> UInt32 { UInt32(truncatingIfNeeded: key.utf8.count) }
  }

  /// Few members are found by looking at each.
  private static let indexedAbove = 32

  private var members: [Member] = []
  private var gaps = 0
  /// Where each key is; there whenever `members` are more than `indexedAbove`.
  private var index: [ExactText: Int]?

  package init() {}

  package init(minimumCapacity: Int) {
    // Managed fields are mostly empty objects, which need no memory.
    if minimumCapacity > 0 { members.reserveCapacity(minimumCapacity) }
  }

  package var count: Int { members.count - gaps }
  package var isEmpty: Bool { count == 0 }
  package var keys: [String] { map(\.key) }

  @inline(__always)
  private func position(_ key: String) -> Int? {
    if members.count > Self.indexedAbove { return indexedPosition(key) }
    let length = Member.length(of: key)
    var at = 0
    while at < members.count {
      if members[at].length == length, isMember(at, key) { return at }
      at &+= 1
    }
    return nil
  }

  @inline(never)
  private func indexedPosition(_ key: String) -> Int? { index?[ExactText(key)] }

  @inline(never)
  private func isMember(_ at: Int, _ key: String) -> Bool {
    exactly(members[at].key, key) && (gaps == 0 || !members[at].isGap)
  }

  package subscript(_ key: String) -> JSONValue? {
    get {
      guard let at = position(key) else { return nil }
      return members[at].value
    }
    set {
      if let at = position(key) {
        if let newValue { members[at].value = newValue } else { remove(at: at) }
      } else if let newValue {
        append(key, newValue)
      }
    }
    _modify {
      let at = position(key)
      var value: JSONValue?
      if let at { swap(&value, &members[at].value) }
      defer {
        if let at {
          swap(&value, &members[at].value)
          if members[at].isGap { remove(at: at) }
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
    let value = members[at].value
    remove(at: at)
    return value
  }

  /// Sets a member; true when there was one of that name already. For parsers, which tell of such.
  mutating func insert(_ key: String, _ value: consuming JSONValue) -> Bool {
    if let at = position(key) {
      members[at].value = value
      return true
    }
    append(key, value)
    return false
  }

  /// Changes the members where they stand; those for which `body` returns false go.
  package mutating func edit<Failure: Error>(
    _ body: (_ key: String, _ value: inout JSONValue) throws(Failure) -> Bool
  ) throws(Failure) {
    for at in members.indices {
      // Taken out, so that it is changed in place instead of copied.
      guard var value = members[at].value.take() else { continue }
      let key = members[at].key
      do throws(Failure) {
        if try body(key, &value) {
          members[at].value = value
        } else {
          gaps += 1
          index?[ExactText(key)] = nil
        }
      } catch {
        members[at].value = value
        throw error
      }
    }
    closeGaps()
  }

  /// Adds a member of a name that isn't there yet.
  mutating func append(_ key: consuming String, _ value: consuming JSONValue) {
    index?[ExactText(copy key)] = members.count
    let length = Member.length(of: key)
    members.append(Member(key: key, value: value, length: length))
    if members.count > Self.indexedAbove, index == nil { buildIndex() }
  }

  private mutating func remove(at position: Int) {
    index?[ExactText(members[position].key)] = nil
    if position == members.count - 1 {
      members.removeLast()
    } else {
      members[position].value = nil
      gaps += 1
    }
    closeGaps()
  }

  private mutating func closeGaps() {
    guard gaps > count else { return }
    members.removeAll(where: \.isGap)
    gaps = 0
    index = nil
    if members.count > Self.indexedAbove { buildIndex() }
  }

  private mutating func buildIndex() {
    var built: [ExactText: Int] = [:]
    built.reserveCapacity(members.count * 2)
    for (at, member) in members.enumerated() where !member.isGap { built[ExactText(member.key)] = at }
    index = built
  }

  /// In the byte order of the keys, as Go writes its maps.
  package func sorted() -> [(key: String, value: JSONValue)] {
    self.map { ($0.key, $0.value) }.sorted { ExactText($0.key) < ExactText($1.key) }
  }
}

extension JSONObject: Sequence {
  package struct Iterator: IteratorProtocol {
    private var members: IndexingIterator<[Member]>

    fileprivate init(_ members: [Member]) { self.members = members.makeIterator() }

    package mutating func next() -> (key: String, value: JSONValue)? {
      while let member = members.next() {
        if let value = member.value { return (member.key, value) }
      }
      return nil
    }
  }

  package func makeIterator() -> Iterator { Iterator(members) }

  package var underestimatedCount: Int { count }
}

/// Order doesn't count.
extension JSONObject: Equatable {
  package static func == (one: JSONObject, other: JSONObject) -> Bool {
    guard one.count == other.count else { return false }
    // What a change left alone is still shared.
    let isShared = one.members.withUnsafeBufferPointer { left in
      other.members.withUnsafeBufferPointer { $0.baseAddress == left.baseAddress }
    }
    if isShared { return true }
    return one.members.indices.allSatisfy { at in
      if one.members[at].isGap { return true }
      guard let there = other.position(one.members[at].key) else { return false }
      return one.members[at].value == other.members[there].value
    }
  }
}

extension JSONObject: ExpressibleByDictionaryLiteral {
  package init(dictionaryLiteral elements: (String, JSONValue)...) {
    self.init(minimumCapacity: elements.count)
    for (key, value) in elements { self[key] = value }
  }
}
