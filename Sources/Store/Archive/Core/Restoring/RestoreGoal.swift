/// The place in the history at which a restore ends. From here on, no time has a part in it.
struct RestoreGoal {
  /// The state that `--to` stands for.
  struct Target {
    var requested: Moment
    var revision: Int64
    /// The digest of the history in which the revision was dated.
    var digest: UInt64?
    /// The last time up to the requested one at which the store is known to have had no later revision.
    var moment: Moment
    /// If false, the archive must have the next revision, or a missing segment could hold writes from before the moment.
    var isFinal = false
    var followsClockStep = false
    /// Set if only the name of this full backup dates the revision. A name has no digest, so a replay from an earlier
    /// backup could reach the same revision of another history unnoticed.
    var backup: ArchiveEntry?
  }

  var timeline: Int64
  /// Nil for the end of the timeline.
  var target: Target?
  /// The full backups from which the restore can start, the best one first. There is at least one.
  var bases: [ArchiveEntry]
  var warnings: [String] = []
}
