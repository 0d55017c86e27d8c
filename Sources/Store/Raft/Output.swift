/// An action that `Raft` requires of its shell. The shell performs them in order, in one place.
public enum Output: Hashable, Sendable {
  /// Make this durable, then report `Input.persisted(ticket)`. Later outputs must not wait for the write.
  case persist(Persist)
  /// Send a message. Any may be lost or repeated. One that overtakes an append is safe, but causes needless
  /// retransmissions.
  case send(Message, to: MemberID)
  /// Apply the entries up to this index, in order. They are committed and never change (StateMachineSafety),
  /// but may not be on this member's own disk yet. Get them from `Raft.cachedEntries`, and report `Input.applied`.
  case committed(upTo: LogIndex)
  /// The leader has appended the proposal at this position. Its outcome is known when an entry is applied at
  /// that index: the proposal was committed if the terms are equal, and was overwritten otherwise.
  case proposalAccepted(RequestID, at: LogPosition)
  /// The proposal was not appended, so it is safe to propose it again.
  case proposalRefused(RequestID, ProposalRefusal)
  /// The reads may be served as soon as the state machine has applied `index`.
  case readReady([RequestID], at: LogIndex)
  /// The reads got no index. They may be asked for again.
  case readRefused([RequestID], ProposalRefusal)
  /// The role, the term or the known leader has changed. If there are several, the last one is current.
  case statusChanged(Status)
  /// Read entries for this peer from disk, starting at `from`: up to `maxBytes` of payload, but at least one
  /// entry. Then report `Input.entriesLoaded`.
  case loadEntries(for: MemberID, from: LogIndex, maxBytes: Int)
  /// Send the peer a snapshot, because it needs compacted entries. It must carry the term in which this output came. Then
  /// report `Input.snapshotStreamEnded`.
  case sendSnapshot(to: MemberID)
  /// Durably replace the state machine with the received snapshot. Then, behind all earlier writes, discard the whole log
  /// but not the hard state. Then report `Input.snapshotInstalled`.
  case installSnapshot(SnapshotDescriptor)
  /// Another membership is in force, because its entry was appended or truncated. Peers may have come or gone.
  case membershipChanged(Membership)
  /// The change was not started.
  case membershipRefused(RequestID, ProposalRefusal)
  /// The disk has lost entries: this member acknowledged those up to `promised` as durable, and the leader
  /// relies on them, but the log ends at `last`. The member must stop, and must never vote with this data
  /// again.
  case lostEntries(last: LogIndex, promised: LogIndex)
  /// The leader has another entry at this index than the one that this member knows to be committed, so the member
  /// no longer follows it. The operator should learn of that.
  case leaderRejected(at: LogIndex)
  /// A quorum has followed the rejected leader. The member must stop serving its data.
  case historyDiverged(at: LogIndex)
}

/// One write to the log. If the first entry's index is already in the log, the log is truncated there first.
public struct Persist: Hashable, Sendable {
  /// To be reported with `Input.persisted`.
  public var ticket: PersistTicket
  /// The new term and vote, or nil if they are unchanged.
  public var hardState: HardState?
  /// Consecutive entries, or none.
  public var entries: [Entry]
  /// The commit index. It is only a hint that lets a restarted member apply entries sooner, so it needs no sync. But it
  /// must not reach the disk before the entries of this write and of earlier ones, or a restart would apply those that
  /// they replace.
  public var commit: LogIndex

  package init(ticket: PersistTicket, hardState: HardState?, entries: [Entry], commit: LogIndex) {
    self.ticket = ticket
    self.hardState = hardState
    self.entries = entries
    self.commit = commit
  }

  /// Whether the write must be synced, because the protocol waits for it.
  public var needsSync: Bool { hardState != nil || !entries.isEmpty }
}

/// Why a proposal, a read or a change of membership was refused.
public enum ProposalRefusal: Error, Hashable, Sendable {
  /// This member is not the leader. Retry at `leader`, if it is known.
  case notLeader(leader: MemberID?, term: Term)
  /// Leadership is being transferred. Retry after the next change of leader.
  case transferring
  /// The uncommitted entries have reached their size limit. Retry when some have been committed.
  case overloaded
  /// The payload exceeds the limit and will never be accepted.
  case tooLarge(bytes: Int, limit: Int)
  /// The leader has not committed an entry of its own term yet, another membership change is in progress, or
  /// the learner to promote has not caught up. For a command, it means that the leader's disk must catch up first.
  case notReady
  /// The change of membership makes no sense, for the given reason.
  case invalid(String)
}

/// A member's part in its term (§5.1).
public enum Role: Hashable, Sendable {
  /// A voter that responds to leaders and candidates.
  case follower
  /// It asks whether it would win an election (§9.6 of the thesis).
  case preCandidate
  /// It has voted for itself, and asks the others.
  case candidate
  /// It accepts proposals.
  case leader
  /// It receives the log, and counts in no quorum (§4.2.1 of the thesis).
  case learner
}

/// What a member knows of the leadership.
public struct Status: Hashable, Sendable {
  /// This member's role.
  public var role: Role
  /// Its current term.
  public var term: Term
  /// The leader of that term, or nil if none is known or it is suspected to have failed.
  public var leader: MemberID?

  package init(role: Role, term: Term, leader: MemberID?) {
    self.role = role
    self.term = term
    self.leader = leader
  }
}
