/// A value as the store holds it. The bytes are opaque here: what they encode is the registry's business.
package struct StoredObject: Sendable, Equatable {
  package var key: [UInt8]
  package var value: [UInt8]
  /// The store's revision of the last write of this key; the object's resourceVersion.
  package var modRevision: Int64
  package var createRevision: Int64

  package init(key: [UInt8], value: [UInt8], modRevision: Int64, createRevision: Int64) {
    self.key = key
    self.value = value
    self.modRevision = modRevision
    self.createRevision = createRevision
  }
}

/// One page of a prefix, all of it read at `revision`.
package struct StoredPage: Sendable {
  package var objects: [StoredObject]
  package var revision: Int64
  /// The first key of the next page; nil after the last one.
  package var nextKey: [UInt8]?
  /// How many keys follow this page.
  package var remaining: Int64

  package init(objects: [StoredObject], revision: Int64, nextKey: [UInt8]?, remaining: Int64) {
    self.objects = objects
    self.revision = revision
    self.nextKey = nextKey
    self.remaining = remaining
  }
}

/// What a write by revision came to.
package enum WriteOutcome: Sendable {
  /// Done; the revision of the transaction.
  case done(revision: Int64)
  /// The key was not at the expected revision: what stands there now (nil: nothing).
  case conflict(current: StoredObject?)
}

/// One change below a watched prefix.
package struct StoredChange: Sendable {
  package enum Kind: Sendable, Equatable {
    case put
    case delete
  }

  package var kind: Kind
  /// After a delete: the key, with the deletion's revision as `modRevision`. The last value before it only
  /// from a store that is told to give it: whoever keeps the objects has it, and each change would cost the
  /// store twice as much.
  package var object: StoredObject

  package init(kind: Kind, object: StoredObject) {
    self.kind = kind
    self.object = object
  }
}

/// What a store's watch reports; changes of one revision are never split over two batches.
package enum StoreWatchEvent: Sendable {
  case changes([StoredChange], revision: Int64)
  /// Everything up to `revision` has been reported.
  case progress(revision: Int64)
}

/// Why the store did not answer with a value.
package enum StoreFailure: Error, Sendable, Equatable {
  /// The revision asked for has been compacted away; the oldest that is left, where known.
  case compacted(oldest: Int64)
  /// The revision asked for has not happened yet.
  case futureRevision
  /// No member answered in time. A write may or may not have taken place.
  case unavailable(String)
  /// The store could not take a write, and certainly did not apply it.
  case notWritten(String)
  /// The value is larger than the store takes.
  case tooLarge
  case refused(String)
  case cancelled
}

/// A watch on a prefix. It resumes by itself when a member dies; it ends only by a failure or `cancel`.
package protocol StoreWatch: Sendable {
  /// The next batch, waiting for it. One caller at a time.
  func next() async throws(StoreFailure) -> StoreWatchEvent
  /// Asks for a `.progress` soon. Any number of requests may be answered by one report.
  func requestProgress() async
  func cancel()
}

/// What the API server needs of a store: single-key transactions by revision, pages at one revision, watches.
///
/// A cancelled task writes nothing, so a clean-up that must outlive its request needs a task of its own.
package protocol ObjectStore: Sendable {
  /// The object (nil: none) and the store's revision when it was read. Linearizable.
  func get(_ key: [UInt8]) async throws(StoreFailure) -> (object: StoredObject?, revision: Int64)

  /// Up to `limit` objects (0: all) below `prefix` from `startKey` (nil: the first) at `revision` (0: now).
  func page(
    prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64
  ) async throws(StoreFailure) -> StoredPage

  /// Writes where no key stands. `ttl` in seconds puts it on a shared lease.
  func create(
    _ key: [UInt8], value: [UInt8], ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome

  /// Writes where `key` stands at `modRevision`.
  func update(
    _ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome

  /// Deletes `key` where it stands at `modRevision`.
  func delete(_ key: [UInt8], at modRevision: Int64) async throws(StoreFailure) -> WriteOutcome

  /// Applies the write only if `condition` holds too, in the same transaction. Returns nil if that alone has
  /// failed, and then the write was not applied and never will be.
  func commit(_ write: StoreWrite, if condition: WriteCondition) async throws(StoreFailure) -> WriteOutcome?

  /// Every change below `prefix` after `revision`.
  func watch(prefix: [UInt8], after revision: Int64) async throws(StoreFailure) -> any StoreWatch

  /// The store's revision now, read linearizably and without values.
  func currentRevision() async throws(StoreFailure) -> Int64

  /// Whether the value is stored under another encryption key than a write would use now.
  func isStale(_ key: [UInt8]) async throws(StoreFailure) -> Bool
}

extension ObjectStore {
  package func isStale(_ key: [UInt8]) async throws(StoreFailure) -> Bool { false }
}
