internal import BackupFile
internal import Bytes

/// A revision together with the history that led to it. The number alone does not say that, because a store whose
/// disks are rolled back or cloned gives the same numbers to other writes.
///
/// Each report of an archiver has a random nonce, so that write, the *anchor*, is in only one history. Like the index
/// and term of a Raft entry, it stands for all that precedes it. The digest covers the last anchor and the events since.
///
/// For example, with reports at revisions 10 and 20, the digest at 23 covers the revisions 20 to 23. Whoever has those
/// four can compute it: an archiver from the store's watch, and a restore from a snapshot or from a segment.
///
/// Invariant: `anchor <= revision`, and `digest` is nil exactly if `anchor` is 0.
struct HistoryPoint: Equatable, Sendable {
  private static let anchorKey = Array(ArchiveStatus.key.utf8)

  private(set) var revision: Int64
  private(set) var anchor: Int64 = 0
  /// Nil until an anchor has been seen.
  private(set) var digest: UInt64?

  /// The history is unknown unless the anchor is a possible one.
  init(revision: Int64, anchor: Int64 = 0, digest: UInt64 = 0) {
    self.revision = revision
    if anchor > 0, anchor <= revision { (self.anchor, self.digest) = (anchor, digest) }
  }

  /// Returns false, and changes nothing, unless the event has this revision or the next.
  mutating func advance(over event: ChangeEvent) -> Bool {
    guard event.revision > 0, event.revision < .max,
      event.revision == revision || event.revision - 1 == revision
    else { return false }
    if event.revision > revision, !event.isDeletion, event.key.count == Self.anchorKey.count,
      event.key.elementsEqual(Self.anchorKey)
    {
      (anchor, digest) = (event.revision, 0)
    }
    revision = event.revision
    assert(anchor <= revision && (digest == nil) == (anchor == 0), "the digest does not start at an anchor")
    guard var sum = digest else { return true }
    sum = SplitMix64.mixed(sum ^ (UInt64(revision) << 1 | (event.isDeletion ? 1 : 0)))
    sum = SplitMix64.mixed(sum ^ (UInt64(CRC32C.sum(event.key)) << 32 | UInt64(CRC32C.sum(event.value))))
    digest = SplitMix64.mixed(sum ^ UInt64(bitPattern: event.lease))
    return true
  }
}

/// Whether two sources have the same history up to a revision.
enum HistoryMatch {
  case same, different, unknown

  init(_ one: UInt64?, _ other: UInt64?) {
    self = one == nil || other == nil ? .unknown : one == other ? .same : .different
  }
}
