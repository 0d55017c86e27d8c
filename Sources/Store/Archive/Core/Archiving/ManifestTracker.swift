/// Decides which segments carry the cluster's keys and settings.
///
/// A restore applies a segment's manifest from its last revision on. So no mark may be recorded while a new manifest
/// `isPending`: a restore to it would have writes that need the new keys, and the old keys.
struct ManifestTracker {
  private var current: [UInt8] = []
  /// No segment has the current one yet.
  private(set) var isPending = false
  /// A restore skips the segments that a full backup or another archiver covers, whose manifest may be older. So the
  /// manifest is repeated until a segment begins after this revision.
  private var repeatsAfter: Int64?

  /// `revision` is the last one known before the manifest was read.
  mutating func observe(_ manifest: [UInt8], after revision: Int64) {
    if manifest != current { (current, isPending, repeatsAfter) = (manifest, true, revision) }
  }

  /// Returns the manifest of the next segment, which is empty if it needs none.
  mutating func take(forSegmentFrom first: Int64) -> [UInt8] {
    guard let revision = repeatsAfter else { return [] }
    isPending = false
    if first > revision { repeatsAfter = nil }
    return current
  }
}
