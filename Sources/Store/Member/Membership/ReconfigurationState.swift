internal import MemberTable
internal import NIOCore
internal import Raft

/// The state of the work that keeps the feature level, the member table and Raft's membership consistent.
struct ReconfigurationState {
  var housekeeping = Housekeeping()
  /// Set while this member leads and the membership is not settled.
  var planTimer: Scheduled<Void>?
  var tickTimer: Scheduled<Void>?
  var ticks = 0
  /// The index of the entry with the membership that was last published.
  var publishedMembership: LogIndex = 0
  var isRemoved = false
  /// What the file `members` holds.
  private var saved: TableCopy?

  /// `cached` is the file `members`. The list of a restore stays there until a member table replaces it.
  init(cached: TableCopy?) {
    saved = cached?.isFromRestore == true ? nil : cached
  }

  /// Returns whether the file `members` differs from `known`. The caller must then write it.
  mutating func beginSaving(_ known: TableCopy) -> Bool {
    let last = saved ?? TableCopy(clusterID: known.clusterID)
    guard known.table != last.table || known.clusterID != last.clusterID else { return false }
    saved = known
    return true
  }

  func cancelTimers() {
    planTimer?.cancel()
    tickTimer?.cancel()
  }
}
