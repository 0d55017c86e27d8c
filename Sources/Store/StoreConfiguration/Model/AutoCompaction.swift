/// Which history the leader discards without being asked.
package enum AutoCompaction: Hashable, Sendable {
  /// Retains the revisions of this much time, which is positive.
  case periodic(Duration)
  /// Retains this many revisions, at least 1.
  case revision(Int64)
}
