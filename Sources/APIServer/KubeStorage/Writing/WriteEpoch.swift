internal import Synchronization

/// What one API server knows of the store before it writes, in case the response is lost.
///
/// An update or a deletion can apply only once, because a key never returns to a mod revision. But a key can
/// return to being absent, so a creation that arrives late could bring a deleted object back. Each creation
/// therefore also compares the mod revision of the epoch key, and a put of that key voids all that are in
/// flight. The key does not exist until the first response is lost.
///
/// Invariant: both numbers come from responses of the store. They may be stale, which costs only time.
final class WriteEpoch: Sendable {
  /// What the keys of all objects and the epoch key begin with.
  let prefix: [UInt8]
  /// The keys of objects have at least two more segments, so no list or watch of a resource includes it.
  let key: [UInt8]
  private let modRevision = Atomic<Int64>(0)
  private let storeRevision = Atomic<Int64>(0)

  init(prefix: String) {
    self.prefix = Array("\(prefix)/".utf8)
    key = Array("\(prefix)/tern-write-epoch".utf8)
  }

  var condition: WriteCondition {
    WriteCondition(key: key, modRevision: modRevision.load(ordering: .relaxed))
  }

  /// A revision that the store has reached, or 0 before its first response.
  var knownRevision: Int64 { storeRevision.load(ordering: .relaxed) }

  func record(epoch: Int64) { modRevision.store(epoch, ordering: .relaxed) }

  /// It keeps the last and not the highest, because a store that is restored from a snapshot goes back.
  func record(revision: Int64) { storeRevision.store(revision, ordering: .relaxed) }
}
