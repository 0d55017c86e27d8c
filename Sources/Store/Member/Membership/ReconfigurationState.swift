internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration

/// The state of the work that keeps the feature level, the member table and Raft's membership consistent.
struct ReconfigurationState {
  /// How long a removed member keeps its vote, so that it can finish its clients' requests.
  private static let drainTime = TimeAmount.seconds(1)

  var housekeeping = Housekeeping()
  /// Only a leader measures its learners.
  var catchUp = CatchUp()
  /// Set while this member leads and the membership is not settled.
  var planTimer: Scheduled<Void>?
  var tickTimer: Scheduled<Void>?
  var ticks = 0
  /// The index of the entry with the membership that was last published.
  var publishedMembership: LogIndex = 0
  var isRemoved = false
  /// What the file `members` holds.
  private var saved: TableCopy?
  /// When each leaving member was first seen as such.
  private var leavingSince: [(id: MemberID, at: NIODeadline)] = []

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

  /// Takes in the members that are leaving, and returns those that were not before.
  mutating func noteLeaving(_ leaving: [MemberRecord], at now: NIODeadline) -> [MemberRecord] {
    let before = leavingSince
    leavingSince = leaving.map { record in before.first { record.holds($0.id) } ?? (MemberID(record.id), now)
    }
    return leaving.filter { record in !before.contains { record.holds($0.id) } }
  }

  func draining(at now: NIODeadline) -> [MemberID] {
    leavingSince.filter { now - $0.at < Self.drainTime }.map(\.id)
  }

  func cancelTimers() {
    planTimer?.cancel()
    tickTimer?.cancel()
  }
}
