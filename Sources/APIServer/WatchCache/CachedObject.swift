package import KubeStorage
internal import Synchronization

/// One version of one object, shared by the state, its snapshots, the events and every answer being written.
///
/// There may be 100,000 of them, so it holds little besides the stored bytes: attributes are read from these
/// when a selector asks. All but what is derived is fixed when it is made, so it is read without a lock.
package final class CachedObject: Sendable {
  private final class CachedAttributes: Sendable {
    let attributes: ObjectAttributes?

    init(_ attributes: ObjectAttributes?) { self.attributes = attributes }
  }

  private struct Derived: Sendable {
    var formats: [Int: [UInt8]] = [:]
    var attributes: CachedAttributes?
  }

  /// About what attributes take: two dictionaries and their strings.
  private static let attributeBytes = 600

  package let key: [UInt8]
  /// The stored bytes, held here only.
  package let value: [UInt8]
  package let modRevision: Int64
  package let createRevision: Int64
  /// The value of the field that the cache has an index on; nil where the object can't be decoded.
  let fieldValue: [UInt8]?

  private let reader: AttributeReader
  /// Keeps the forms whole while two watchers ask for them.
  private let derived: Mutex<Derived>

  /// `isNews`: the object comes with an event, for which its attributes will soon be asked.
  package init(_ object: StoredObject, _ reader: AttributeReader, isNews: Bool = false) {
    key = Self.fitted(object.key)
    value = Self.fitted(object.value)
    modRevision = object.modRevision
    createRevision = object.createRevision
    self.reader = reader
    guard let path = reader.indexedPath else {
      fieldValue = []
      derived = Mutex(Derived())
      return
    }
    let attributes = reader.read(object)
    fieldValue = attributes.map { Array(($0.fields[path] ?? "").utf8) }
    derived = Mutex(Derived(attributes: isNews ? CachedAttributes(attributes) : nil))
    if isNews { reader.memory.charge(self, bytes: Self.attributeBytes) }
  }

  /// nil: the bytes could not be decoded. Such an object is listed and can be deleted. Read anew where not at
  /// hand.
  package var attributes: ObjectAttributes? {
    if let kept = derived.withLock({ $0.attributes }) { return kept.attributes }
    return reader.read(stored)
  }

  /// The same, kept for the next who asks: for objects in events, which many watchers look at.
  var sharedAttributes: ObjectAttributes? {
    if let kept = derived.withLock({ $0.attributes }) { return kept.attributes }
    let made = CachedAttributes(reader.read(stored))
    derived.withLock { $0.attributes = made }
    reader.memory.charge(self, bytes: Self.attributeBytes)
    return made.attributes
  }

  package var isUndecodable: Bool { attributes == nil }

  package var stored: StoredObject {
    StoredObject(key: key, value: value, modRevision: modRevision, createRevision: createRevision)
  }

  var storedBytes: Int { value.count + key.count }

  /// About the memory that it takes.
  var footprint: Int { storedBytes + 200 }

  /// The encoded form number `form`, made at the first call and kept for a while, so meant for events, which
  /// many want at once. Two callers at once may both make it, since the lock is not held meanwhile; both get
  /// the one that was kept first.
  package func encoded<Failure: Error>(
    format: Int, make: () throws(Failure) -> [UInt8]
  ) throws(Failure) -> [UInt8] {
    if let kept = derived.withLock({ $0.formats[format] }) { return kept }
    let made = try make()
    let (result, isOurs) = derived.withLock { derived in
      if let kept = derived.formats[format] { return (kept, false) }
      derived.formats[format] = made
      return (made, true)
    }
    if isOurs { reader.memory.charge(self, bytes: made.count) }
    return result
  }

  /// Returns what `encoded` has kept of a form, if anything.
  package func kept(format: Int) -> [UInt8]? { derived.withLock { $0.formats[format] } }

  func dropDerived() {
    // What was there is freed after the lock is released.
    _ = derived.withLock { derived in
      let old = derived
      derived = Derived()
      return old
    }
  }

  /// The bytes in an array no larger than they need: some come from buffers that were grown by doubling.
  private static func fitted(_ bytes: [UInt8]) -> [UInt8] {
    bytes.capacity - bytes.count > 64 + bytes.count / 16 ? bytes.withUnsafeBufferPointer { Array($0) } : bytes
  }
}
