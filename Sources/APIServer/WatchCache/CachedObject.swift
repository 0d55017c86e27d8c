package import KubeStorage
internal import Synchronization

/// One version of one object, shared by the state, its snapshots, the events and every answer being written.
///
/// There may be 100,000 of them, so it holds little besides the stored bytes: attributes are read from these
/// when a selector asks. All but what is derived is fixed when it is made, so it is read without a lock.
package final class CachedObject: Sendable, Equatable {
  private final class CachedAttributes: Sendable {
    let attributes: ObjectAttributes?

    init(_ attributes: ObjectAttributes?) { self.attributes = attributes }
  }

  private struct Form: Sendable {
    let format: Int
    let bytes: [UInt8]
    /// When a list last used it. Such a form belongs to `ItemMemory`, and one without a time to `DerivedMemory`.
    var listedAt: Int?
  }

  private struct Derived: Sendable {
    var forms: [Form] = []
    var attributes: CachedAttributes?
    /// When the object was last encoded for a list.
    var listedAt = Int.min

    func index(of format: Int, isItem: Bool) -> Int? {
      forms.indices.first { forms[$0].format == format && (forms[$0].listedAt != nil) == isItem }
    }

    func kept(_ format: Int) -> [UInt8]? { index(of: format, isItem: false).map { forms[$0].bytes } }
  }

  /// About what attributes take: two dictionaries and their strings.
  private static let attributeBytes = 600

  package let key: [UInt8]
  private let bytes: StoredBytes
  package let modRevision: Int64
  package let createRevision: Int64
  /// The value of the field that the cache has an index on; nil where the object can't be decoded.
  let fieldValue: [UInt8]?

  private let reader: AttributeReader
  /// The lock lets several watchers read and add encoded forms at once.
  private let derived = Mutex(Derived())

  package convenience init(_ object: StoredObject, _ reader: AttributeReader) {
    self.init(object, reader) { StoredBytes(base: $0) }
  }

  init(_ object: StoredObject, _ reader: AttributeReader, encode: ([UInt8]) -> StoredBytes) {
    key = Self.fitted(object.key)
    bytes = encode(Self.fitted(object.value))
    modRevision = object.modRevision
    createRevision = object.createRevision
    self.reader = reader
    fieldValue = reader.indexedValue(of: object)
  }

  /// The stored bytes. In a large cache each call puts them together anew.
  package var value: [UInt8] { bytes.whole }
  package var valueCount: Int { bytes.count }

  package static func == (left: CachedObject, right: CachedObject) -> Bool { left === right }

  /// nil: the bytes could not be decoded. Such an object is listed and can be deleted. Read anew where not at
  /// hand.
  package var attributes: ObjectAttributes? {
    if let kept = derived.withLock({ $0.attributes }) { return kept.attributes }
    return reader.read(stored)
  }

  /// Like `attributes`, but the result is cached. Use it for objects in events, which many watchers examine.
  var sharedAttributes: ObjectAttributes? {
    if let kept = derived.withLock({ $0.attributes }) { return kept.attributes }
    let made = CachedAttributes(reader.read(stored))
    derived.withLock { $0.attributes = made }
    reader.memory.charge(self, bytes: Self.attributeBytes)
    return made.attributes
  }

  /// The value of a selectable field, or nil if the object can't be decoded. For the indexed field, nothing is.
  package func field(_ path: String) -> [UInt8]? {
    path == reader.indexedPath ? fieldValue : attributes.map { Array(($0.fields[path] ?? "").utf8) }
  }

  package var stored: StoredObject {
    StoredObject(key: key, value: value, modRevision: modRevision, createRevision: createRevision)
  }

  var storedBytes: Int { valueCount + key.count }

  /// About the memory that it takes when it is kept whole.
  var footprint: Int { storedBytes + 200 }

  /// The encoded form number `form`, made at the first call and kept for a while, so meant for events, which
  /// many want at once. Two callers at once may both make it, since the lock is not held meanwhile; both get
  /// the one that was kept first.
  package func encoded<Failure: Error>(
    format: Int, make: () throws(Failure) -> [UInt8]
  ) throws(Failure) -> [UInt8] {
    if let kept = derived.withLock({ $0.kept(format) }) { return kept }
    let made = try make()
    let (result, isOurs) = derived.withLock { derived in
      if let kept = derived.kept(format) { return (kept, false) }
      derived.forms.append(Form(format: format, bytes: made))
      return (made, true)
    }
    if isOurs { reader.memory.charge(self, bytes: made.count) }
    return result
  }

  /// Returns what `encoded` has kept of a form, if anything.
  package func kept(format: Int) -> [UInt8]? { derived.withLock { $0.kept(format) } }

  /// Returns the object as an item of a list, which is kept as `ItemMemory` describes. `now` is of its clock.
  package func listItem<Failure: Error>(
    format: Int, now: Int, make: () throws(Failure) -> [UInt8]
  ) throws(Failure) -> [UInt8] {
    var isRepeated = false
    let kept = derived.withLock { derived -> [UInt8]? in
      guard let index = derived.index(of: format, isItem: true) else {
        isRepeated = exchange(&derived.listedAt, with: now) > now - ItemMemory.seconds
        return nil
      }
      derived.forms[index].listedAt = now
      return derived.forms[index].bytes
    }
    if let kept { return kept }
    let made = try make()
    guard isRepeated else { return made }
    derived.withLock { derived in
      guard derived.index(of: format, isItem: true) == nil,
        reader.memory.items.admit(self, format: format, bytes: made.count)
      else { return }
      derived.forms.append(Form(format: format, bytes: Self.fitted(made), listedAt: now))
    }
    return made
  }

  /// Returns whether the item is gone.
  func dropItem(format: Int, unlessListedAfter second: Int) -> Bool {
    derived.withLock { derived in
      guard let index = derived.index(of: format, isItem: true) else { return true }
      guard derived.forms[index].listedAt ?? second <= second else { return false }
      // A new array, so that an empty one takes no memory.
      derived.forms = derived.forms.filter { $0.format != format || $0.listedAt == nil }
      return true
    }
  }

  func dropDerived() {
    // What was there is freed after the lock is released.
    _ = derived.withLock { derived in
      let old = derived
      derived = Derived(forms: old.forms.filter { $0.listedAt != nil }, listedAt: old.listedAt)
      return old
    }
  }

  /// The bytes in an array no larger than they need: some come from buffers that were grown by doubling.
  private static func fitted(_ bytes: [UInt8]) -> [UInt8] {
    bytes.capacity - bytes.count > 64 + bytes.count / 16 ? bytes.withUnsafeBufferPointer { Array($0) } : bytes
  }
}
