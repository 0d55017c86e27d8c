/// By how much a machine's restore raises the revision.
package enum RevisionBump {
  /// No store writes as much between two of its copies, so such a difference in revisions is the sign of a restore.
  package static let gap: Int64 = 1_000_000_000

  /// Clients must not meet a revision below one that they have seen. So a restored store starts at the number of
  /// microseconds since 2026, which grows faster than a store can write. That holds for any order of restores, also of
  /// an old backup after a newer one. `now` is in seconds since 1970.
  ///
  /// This clock may be behind, or that of an earlier restore may have been ahead. So the store also starts above the
  /// revisions that the machine is `known` to have had, where `gap` more is the best guess.
  package static func amount(from revision: Int64, above known: [Int64] = [], now: Int64) -> Int64 {
    let epoch: Int64 = 1_767_225_600
    let microseconds = 1_000_000 * (min(max(now, epoch), epoch + 1 << 32) - epoch)
    // Some come from the names of files, and no restore starts that high.
    let highest = known.filter { $0 < 1 << 52 }.reduce(revision, max)
    return microseconds > highest ? microseconds - revision : highest - revision + gap
  }
}
