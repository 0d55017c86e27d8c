internal import NIOCore
internal import Raft

/// The proposals that only the consensus loop touches. Those that were sent to a leader are in
/// `PendingProposals`, which the apply thread shares.
struct ProposalState {
  /// Proposals that wait for a leader that is reachable and accepts them.
  var waiting: [PendingProposal] = []
  /// The proposals of this turn. Raft gets them together at its end, so that they share a write and a message.
  var gathered: [Proposal] = []
  /// On the leader, the sender of each forwarded proposal that Raft has neither accepted nor refused yet. The key
  /// is the leader's request ID, and `id` is the sender's.
  var forwarded: [RequestID: (origin: MemberID, id: RequestID)] = [:]
  /// On the leader, the last proposal that each peer forwarded.
  var lastForwarded: [MemberID: (term: Term, id: RequestID)] = [:]
  var levelGate = LevelGate()
  var failedCount: UInt64 = 0

  /// Returns whether the peer has already forwarded this proposal. A peer's IDs ascend, and after a reconnect it
  /// resends all that are pending.
  func isDuplicate(_ id: RequestID, term: Term, from peer: MemberID) -> Bool {
    guard let last = lastForwarded[peer] else { return false }
    return last.term == term && id <= last.id
  }

  mutating func takeGathered() -> [Proposal] {
    exchange(&gathered, with: [])
  }

  mutating func takeWaiting() -> [PendingProposal] {
    exchange(&waiting, with: [])
  }

  /// Removes and returns the waiting proposals that match. No attempt of theirs can commit.
  mutating func takeWaiting(where matches: (PendingProposal) -> Bool) -> [PendingProposal] {
    let (matching, rest) = waiting.partitioned(by: matches)
    waiting = rest
    return matching
  }
}
