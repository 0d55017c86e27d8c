internal import Keyspace
internal import Raft

/// Keeps a leader from appending a command behind a downgrade if the previous release cannot decode that command.
///
/// A member checks its applied level before it proposes, but the log may be further. Suppose that entry 41 lowers the
/// level, and a follower that has applied entry 40 raises an alarm. As entry 42, the alarm would stop the previous
/// release at each start. So the leader accepts such a command only while it knows the level at the end of its log.
///
/// Invariant: in the log, a downgrade that succeeds is followed by no command of format 2 before one that raises the
/// level.
struct LevelGate {
  /// The last downgrade that this member proposed as a leader is at or before this position. The index is `.max`
  /// until Raft has appended it.
  private var downgrade = LogPosition.origin

  /// Returns whether the leader of `term` may append the command now. `applied` gives the keyspace's state.
  mutating func admits(
    _ command: CommandHeader, in term: Term, applied: () -> (position: LogPosition, level: FeatureLevel)
  ) -> Bool {
    guard command.needsLevel2 else { return true }
    let (position, level) = applied()
    // Until an entry of this term is applied, an earlier leader's downgrade may be among the entries that wait.
    guard level > .v1, position.term == term, downgrade.term < term || downgrade.index <= position.index
    else {
      return false
    }
    if command.newLevel == .v1 { downgrade = LogPosition(index: .max, term: term) }
    return true
  }

  /// To be called when Raft has taken the admitted commands.
  mutating func appended(through index: LogIndex) {
    downgrade.index = min(downgrade.index, index)
  }
}
