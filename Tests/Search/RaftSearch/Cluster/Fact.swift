package import Raft

/// Something that one member has done, for the `History` to judge.
package enum Fact: Hashable, Sendable {
  /// It leads this term, with a log that ends at `after`.
  case elected(Term, after: LogPosition)
  /// As the leader, it has created this entry.
  case appended(Entry)
  /// As the leader, it has decided that the entries up to this one are committed.
  case committed(LogPosition, inTerm: Term)
  /// It has sent, written or applied entries that must be a part of the log of that term's leader.
  case copied([Entry], after: LogPosition, ofTerm: Term)
  case acknowledged(LogIndex, inTerm: Term)
  case takenAsCommitted(LogPosition)
  case readBegan(RequestID)
  /// The read has got its index, or nil if it was refused.
  case readEnded(RequestID, at: LogIndex?)
  case violated(Rule, String)
}

package enum Rule: String, Sendable {
  /// A term is won once at most, and by votes that are on the disks of a quorum.
  case electionSafety = "ElectionSafety"
  /// A leader's term and its own vote are on its disk.
  case leaderIsDurable = "LeaderIsDurable"
  /// A vote is on the disk when it is sent, and no other vote of that term replaces it.
  case oneDurableVotePerTerm = "OneDurableVotePerTerm"
  /// An index and a term have one payload and one predecessor, in each message and on each disk.
  case logMatching = "LogMatching"
  /// What a member acknowledges, or campaigns with, is on its disk at that moment.
  case ackedIsDurable = "AckedIsDurable"
  /// A leader commits up to an entry of its own term, which is and stays on the disks of a quorum.
  case commitIsDurable = "CommitIsDurable"
  /// A leader has all entries that are committed in earlier terms.
  case leaderCompleteness = "LeaderCompleteness"
  /// What a member applies, or would apply after a restart, is the committed entry.
  case stateMachineSafety = "StateMachineSafety"
  /// A read's index is committed, and includes all that was committed when the read began.
  case linearizableRead = "LinearizableRead"
  /// Voters change only through a joint membership, and each step waits until the last one is committed.
  case jointConsensus = "JointConsensus"
}

package struct Violation: Error, CustomStringConvertible {
  package let rule: Rule
  let member: MemberID
  let detail: String

  package var description: String { "\(member.name) violates \(rule.rawValue): \(detail)" }
}
