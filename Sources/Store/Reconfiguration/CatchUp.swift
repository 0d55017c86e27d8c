package import Raft

/// Measures which learners keep up with a leader, in rounds (§4.2.1 of the Raft thesis). A round ends when the
/// learner has everything that the log held when the round began. A short round shows that it keeps up under the
/// present load. The thesis gives up after ten rounds; here they go on.
package struct CatchUp: Sendable {
  private struct Round {
    var learner: MemberID
    var goal: LogIndex
    var began: MonotonicTime
    var followsShortRound: Bool
  }

  private var rounds: [Round] = []

  package init() {}

  package var caughtUp: [MemberID] { rounds.filter(\.followsShortRound).map(\.learner) }

  /// `matches` has the learners that are connected and replicating. A round is short if it takes less than
  /// `limit` nanoseconds.
  package mutating func observe(
    _ matches: [(learner: MemberID, match: LogIndex)], lastIndex: LogIndex, at now: MonotonicTime,
    limit: UInt64
  ) {
    rounds = matches.map { learner, match in
      guard var round = rounds.first(where: { $0.learner == learner }) else {
        return Round(learner: learner, goal: lastIndex, began: now, followsShortRound: false)
      }
      let isShort = now.nanoseconds &- round.began.nanoseconds < limit
      guard match < round.goal else {
        return Round(learner: learner, goal: lastIndex, began: now, followsShortRound: isShort)
      }
      if !isShort { round.followsShortRound = false }
      return round
    }
  }
}
