internal import EtcdAPI
internal import Synchronization

/// What one API server knows of the store before it writes, in case the response is lost.
///
/// An update or a deletion can apply only once, because a key never returns to a mod revision. But a key can
/// return to being absent, so a creation that arrives late could bring a deleted object back. Each creation
/// therefore also compares the mod revision of the epoch key, and a put of that key voids all that are in
/// flight. The key does not exist until the first response is lost.
///
/// Invariant: both revisions come from responses of the store. They may be stale, which costs only time.
package final class WriteEpoch: Sendable {
  /// The keys of objects have at least one more segment, so no list or watch of a resource includes these two.
  let key: [UInt8]
  /// Each write puts its ID here. Only the key's history is ever read.
  let receiptKey: [UInt8]
  private let writer: UInt64
  private let sequence = Atomic<UInt64>(0)
  private let modRevision = Atomic<Int64>(0)
  private let storeRevision = Atomic<Int64>(0)

  /// - writer: a random number, which tells this process's writes from all others.
  package init(prefix: String, writer: UInt64) {
    key = Array("\(prefix)/tern-write-epoch".utf8)
    receiptKey = Array((prefix + WriteReceipt.keySuffix).utf8)
    self.writer = writer
  }

  func nextID() -> WriteID { WriteID(writer: writer, sequence: sequence.add(1, ordering: .relaxed).newValue) }

  var condition: WriteCondition {
    WriteCondition(key: key, modRevision: modRevision.load(ordering: .relaxed))
  }

  /// A revision that the store has reached, or 0 before its first response.
  var knownRevision: Int64 { storeRevision.load(ordering: .relaxed) }

  func record(epoch: Int64) { modRevision.store(epoch, ordering: .relaxed) }

  /// It keeps the last and not the highest, because a store that is restored from a snapshot goes back.
  package func record(revision: Int64) { storeRevision.store(revision, ordering: .relaxed) }
}
