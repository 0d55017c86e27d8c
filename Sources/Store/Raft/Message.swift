/// A message between members. A shell only carries it, as the bytes of `encoded`.
public struct Message: Hashable, Sendable {
  /// The sender's current term. A pre-vote request changes neither side's term.
  package var term: Term
  package var content: Content

  package init(term: Term, content: Content) {
    self.term = term
    self.content = content
  }

  package enum Content: Hashable, Sendable {
    /// Asks whether the receiver would vote for the sender in the sender's next term (§9.6 of the thesis). It
    /// changes neither the receiver's term nor its vote.
    case preVote(VoteRequest)
    /// `asked` is the term of the request. The message's `term` is the responder's own.
    case preVoteResponse(granted: Bool, asked: Term)
    case vote(VoteRequest)
    /// A granted vote is sent only once it is durable.
    case voteResponse(granted: Bool)
    case append(Append)
    case appendResponse(AppendResponse)
    /// The entry at this position is committed. A receiver that has it also has all earlier entries
    /// (LogMatching), and may commit them. There is no response.
    case committed(LogPosition)
    case heartbeat(Heartbeat)
    case heartbeatResponse(HeartbeatResponse)
    /// The leader is transferring leadership: campaign at once, without a pre-vote (§3.10 of the thesis).
    case timeoutNow
    /// Requests one read index for all of a follower's waiting reads. `context` identifies the request.
    case readIndex(context: UInt64)
    /// The follower may serve the reads once it has applied `index`, which is nil if the responder does not
    /// lead.
    case readIndexResponse(context: UInt64, index: LogIndex?)
  }
}

extension Message {
  /// A copy that may arrive before the appends that were sent earlier, or nil if the message must wait for them.
  package var overtakingCopy: Message? {
    switch content {
    case .append, .appendResponse(.rejected), .timeoutNow: return nil
    case .heartbeat(var heartbeat):
      // The appends that it overtakes must not look lost.
      heartbeat.sent = 0
      return Message(term: term, content: .heartbeat(heartbeat))
    case .preVote, .preVoteResponse, .vote, .voteResponse, .appendResponse(.accepted), .committed,
      .heartbeatResponse, .readIndex, .readIndexResponse:
      return self
    }
  }
}

package struct VoteRequest: Hashable, Sendable {
  /// The last position of the candidate's log. In a vote request, unlike a pre-vote, the log is durable up to
  /// there.
  package var lastPosition: LogPosition
  /// Whether the leader asked for this election. If so, even members that still hear the leader may vote.
  package var isTransfer: Bool

  package init(lastPosition: LogPosition, isTransfer: Bool) {
    self.lastPosition = lastPosition
    self.isTransfer = isTransfer
  }
}

/// The AppendEntries request (§5.3). `entries` follow `previous` without a gap, and their terms never
/// decrease.
package struct Append: Hashable, Sendable {
  package var previous: LogPosition
  package var entries: [Entry]
  package var commit: LogIndex

  package init(previous: LogPosition, entries: [Entry], commit: LogIndex) {
    self.previous = previous
    self.entries = entries
    self.commit = commit
  }
}

package enum AppendResponse: Hashable, Sendable {
  /// The log matches the leader's up to `agreed`, and is durable up to `durable`. Only `durable` counts for
  /// commits.
  case accepted(agreed: LogIndex, durable: LogIndex)
  /// The consistency check failed at index `previous`. No position after `hint` can match the leader's log.
  case rejected(previous: LogIndex, hint: LogPosition)
}

package struct Heartbeat: Hashable, Sendable {
  /// The lower of the receiver's match index and the commit index, so the receiver is known to have this
  /// entry.
  package var commit: LogIndex
  /// The last index that the leader has sent to the receiver. The response echoes it, which reveals a lost
  /// append.
  package var sent: LogIndex
  /// The leader's latest read round. The response echoes it, to confirm that the sender led when the round
  /// began.
  package var round: UInt64

  package init(commit: LogIndex, sent: LogIndex, round: UInt64) {
    self.commit = commit
    self.sent = sent
    self.round = round
  }
}

package struct HeartbeatResponse: Hashable, Sendable {
  /// The last index at which the follower's log is known to match the leader's, whether durable or not.
  package var agreed: LogIndex
  package var sent: LogIndex
  package var round: UInt64

  package init(agreed: LogIndex, sent: LogIndex, round: UInt64) {
    self.agreed = agreed
    self.sent = sent
    self.round = round
  }
}
