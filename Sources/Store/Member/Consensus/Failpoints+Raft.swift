internal import Failpoints
internal import Raft

/// Maps Raft's outputs to failpoints, since Raft itself has none.
extension Failpoints {
  static func reach(before output: Output, myself: MemberID) {
    switch output {
    case .persist(let persist):
      if let vote = persist.hardState?.votedFor, vote != myself { reach(.voteBeforeWrite) }
    case .send(let message, _):
      switch message.content {
      case .voteResponse(granted: true): reach(.voteBeforeAnswer)
      case .timeoutNow: reach(.timeoutNowSent)
      default: break
      }
    case .membershipChanged(let membership):
      if membership.isJoint {
        reach(.jointEntered)
      } else {
        reach(membership.learners.isEmpty ? .jointLeft : .learnerAdded)
      }
    default: break
    }
  }

  static func reach(between old: Status, _ new: Status) {
    guard old.role != new.role else { return }
    if old.role == .leader { reach(.steppedDown) }
    switch new.role {
    case .preCandidate: reach(.becamePreCandidate)
    case .candidate: reach(.becameCandidate)
    case .leader: reach(.becameLeader)
    case .follower, .learner: break
    }
  }
}
