/// The fields of a `JSONObject` in one allocation, so that copying an object counts one reference.
///
/// Invariant: the first `count` fields are initialized, `gaps` of them have no value, and `index` has the position of
/// each other one whenever `count` is above `indexedAbove`. Only a sole owner changes it.
final class FieldStorage: ManagedBuffer<FieldStorage.Header, FieldStorage.Field> {
  struct Header {
    let capacity: Int
    var count = 0
    var gaps = 0
    /// Has at least the `bit` of each field's tag. Most names that validation asks for are missing.
    var tags: UInt64 = 0
    var index: [ExactText: Int]?
  }

  struct Field {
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

  @inline(__always)
  private static func bit(of tag: UInt32) -> UInt64 { 1 &<< UInt64((tag &* 0x9E37_79B1) &>> 26) }

  /// Few fields are found by looking at each.
  private static let indexedAbove = 32

  static func make(capacity: Int) -> FieldStorage {
    unsafeDowncast(
      create(minimumCapacity: capacity) { _ in Header(capacity: capacity) }, to: FieldStorage.self)
  }

  deinit {
    // One at a time, because for a whole array the runtime looks up how to destroy each element.
    for position in 0..<header.count { (start + position).deinitialize(count: 1) }
  }

  @inline(__always)
  private var start: UnsafeMutablePointer<Field> { withUnsafeMutablePointerToElements { $0 } }

  @inline(__always)
  subscript(_ position: Int) -> Field {
    unsafeAddress { UnsafePointer(address(of: position)) }
    unsafeMutableAddress { address(of: position) }
  }

  @inline(__always)
  private func address(of position: Int) -> UnsafeMutablePointer<Field> {
    precondition(position >= 0 && position < header.count)
    return start + position
  }

  @inline(never)
  func position(_ key: String) -> Int? {
    let count = header.count
    if count > Self.indexedAbove { return indexedPosition(key) }
    let tag = Field.tag(of: key)
    guard header.tags & Self.bit(of: tag) != 0 else { return nil }
    for position in 0..<count where self[position].tag == tag && isField(position, key) { return position }
    return nil
  }

  @inline(never)
  private func indexedPosition(_ key: String) -> Int? { header.index?[ExactText(key)] }

  @inline(__always)
  func isField(_ position: Int, _ key: String) -> Bool {
    exactly(self[position].key, key) && (header.gaps == 0 || !self[position].isGap)
  }

  /// Returns new storage with the same fields at the same positions.
  /// - moves: leaves this one empty, which counts no references.
  @inline(never)
  func copy(capacity: Int, moves: Bool) -> FieldStorage {
    let count = header.count
    precondition(capacity >= count)
    let copy = Self.make(capacity: capacity)
    if moves {
      copy.start.moveInitialize(from: start, count: count)
      header.count = 0
    } else {
      for position in 0..<count { (copy.start + position).initialize(to: self[position]) }
    }
    copy.header = Header(
      capacity: capacity, count: count, gaps: header.gaps, tags: header.tags, index: header.index)
    return copy
  }

  /// There must be room, and no field of that name.
  @inline(__always)
  func append(_ key: consuming String, _ value: consuming JSONValue) {
    let position = header.count
    precondition(position < header.capacity)
    let tag = Field.tag(of: key)
    (start + position).initialize(to: Field(key: key, value: value, tag: tag))
    header.count = position + 1
    header.tags |= Self.bit(of: tag)
    if position >= Self.indexedAbove { addToIndex(position) }
  }

  @inline(never)
  private func addToIndex(_ position: Int) {
    let key = ExactText(self[position].key)
    if header.index == nil { buildIndex() } else { header.index?[key] = position }
  }

  /// Turns a field into a gap. Positions stay valid until `closeGaps`.
  func clear(_ position: Int) {
    let key = ExactText(self[position].key)
    header.index?[key] = nil
    self[position].value = nil
    header.gaps += 1
  }

  func remove(at position: Int) {
    clear(position)
    if position == header.count - 1 {
      (start + position).deinitialize(count: 1)
      header.count -= 1
      header.gaps -= 1
      if header.count <= Self.indexedAbove { header.index = nil }
    }
    closeGaps()
  }

  /// Only once there are more gaps than fields, so that each change costs the same, however many there are.
  func closeGaps() {
    guard header.gaps > header.count - header.gaps else { return }
    var kept = 0
    for position in 0..<header.count {
      let field = (start + position).move()
      if field.isGap { continue }
      (start + kept).initialize(to: field)
      kept += 1
    }
    header = Header(capacity: header.capacity, count: kept, tags: header.tags)
    if kept > Self.indexedAbove { buildIndex() }
  }

  private func buildIndex() {
    var index = [ExactText: Int](minimumCapacity: header.count * 2)
    for position in 0..<header.count where !self[position].isGap {
      index[ExactText(self[position].key)] = position
    }
    header.index = index
  }
}
