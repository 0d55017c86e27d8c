/// A leader whose log contradicts an entry that this member knows to be committed.
///
/// LeaderCompleteness rules that out, unless a voter's disk was put back to an older copy. Suppose that A and B commit
/// index 10 in term 5, and B then forgets it and elects C in term 3. B and C commit another index 10. Whichever side
/// followed the other would serve different data as linearizable, so one side has to give its data up.
///
/// It must be the side without a quorum, and winning an election does not show which that is. When A returns, its
/// last term is the highest, so B and C elect it. If both then stopped, the cluster would be down for good. So a
/// member only ignores such a leader, and votes for no log that ends in that leader's term. It gives its data up
/// once the leader has committed an entry without it. Here A never does. B or C leads again, and A stops.
struct HistoryConflict: Hashable, Sendable {
  let term: Term
  let index: LogIndex
}

extension Raft {
  /// Returns false, and leaves the leader, if this position of the leader's log contradicts a committed entry.
  mutating func checkHistory(has position: LogPosition) -> Bool {
    guard position.index <= committed else { return true }
    // Terms never decrease, so no compacted entry had a higher term than the last one.
    let matches = log.term(at: position.index).map { $0 == position.term } ?? (position.term <= log.cut.term)
    guard !matches else { return true }
    conflict = HistoryConflict(term: hardState.term, index: position.index)
    outputs.append(.leaderRejected(at: position.index))
    becomeFollower(of: nil, until: electionDeadline())
    return false
  }

  /// Handles a message of the conflict's term, and returns whether that is all there is to do with it.
  ///
  /// A leader gives a read index only once it has committed an entry of its own term. This member has acknowledged
  /// none, so a read index proves that a quorum of others has the leader's history.
  mutating func handleInConflict(_ message: Message, from sender: MemberID) -> Bool {
    guard let conflict, message.term == conflict.term else { return false }
    switch message.content {
    case .heartbeat: send(.readIndex(context: lastContext), to: sender)
    case .readIndexResponse(_, .some): outputs.append(.historyDiverged(at: conflict.index))
    default: break
    }
    return message.content.comesFromLeader
  }
}
