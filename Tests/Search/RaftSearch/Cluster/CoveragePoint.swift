import Raft

/// A state that a world exists to reach. Without these, a mistake in its bounds could leave it empty unnoticed.
///
/// A rule finds a missing safety condition only if some run has the input against which that condition protects. So each
/// has a point here, which some world must require. Sections are those of the paper, unless they name the thesis.
package enum CoveragePoint: CaseIterable, Sendable {
  case election, commit, truncation, leaderRead, followerRead, newVoters, snapshotInstalled
  case sentFromDisk, appliedFromDisk, checkpointAheadOfLog

  /// Terms (§5.1), and one vote in each (§5.2).
  case leaderOfOlderTerm, secondCandidateOfTerm, crashWithUnwrittenVote
  /// The election restriction (§5.4.1): a candidate's log is longer but ends in an older term, or is just shorter.
  case candidateWithLongerOlderLog, candidateWithShorterLog
  /// The consistency check (§5.3). A late append must not truncate, and a commit index counts only as far as it has checked.
  case appendAfterOtherTerm, appendWithinLog, commitBeyondAppend
  /// Durability (§3.8 and §10.2.1 of the thesis).
  case crashWithUnwrittenEntries, conflictWithUnwrittenEntries
  /// Entries of earlier terms (§5.4.2).
  case olderTermOnQuorum
  /// Reads (§6.4 of the thesis).
  case readBeforeOwnCommit, forwardedReadBeforeOwnCommit, forwardedReadWithoutQuorum
  /// Changes of membership (§6).
  case changeBeforeOwnCommit, changeDuringChange, voteWhileJoint, conflictWithMembership
  /// Snapshots (§7).
  case snapshotOfOlderTerm, snapshotWithinLog, snapshotAgainstLog, appendDuringInstall
}

/// Recognizes the inputs by what a shell can see, so that a mistake in Raft cannot hide them.
extension Node {
  func dangers(ofLosing writes: [Persist]) -> [CoveragePoint] {
    Self.those([
      .crashWithUnwrittenVote: writes.contains { $0.hardState?.votedFor != nil },
      .crashWithUnwrittenEntries: writes.contains { !$0.entries.isEmpty },
    ])
  }

  func dangers(of input: Input, isInstalling: Bool) -> [CoveragePoint] {
    switch input {
    case .message(let message, let sender):
      return dangers(of: message, from: sender, isInstalling: isInstalling)
    case .read: return Self.those([.readBeforeOwnCommit: lacksOwnCommit])
    case .changeMembership:
      let isChanging = raft.status.role == .leader && raft.membership.isJoint
      return Self.those([.changeBeforeOwnCommit: lacksOwnCommit, .changeDuringChange: isChanging])
    case .snapshotReceived(let snapshot, _, let term):
      guard term >= raft.status.term else { return [.snapshotOfOlderTerm] }
      return raft.term(at: snapshot.position.index).map {
        [$0 == snapshot.position.term ? .snapshotWithinLog : .snapshotAgainstLog]
      } ?? []
    default: return []
    }
  }

  private func dangers(of message: Message, from sender: MemberID, isInstalling: Bool) -> [CoveragePoint] {
    let (status, last) = (raft.status, position(at: raft.lastIndex))
    guard message.term >= status.term else {
      if case .append = message.content { return [.leaderOfOlderTerm] } else { return [] }
    }
    switch message.content {
    case .preVote(let request), .vote(let request):
      let (theirs, vote) = (request.lastPosition, disk.hardState)
      let isVote = message.content == .vote(request)
      return Self.those([
        .secondCandidateOfTerm: isVote && vote.term == message.term && vote.votedFor != nil
          && vote.votedFor != sender,
        .candidateWithLongerOlderLog: theirs.term < last.term && theirs.index > last.index,
        .candidateWithShorterLog: theirs.term == last.term && theirs.index < last.index,
      ])
    case .voteResponse(granted: true): return Self.those([.voteWhileJoint: raft.membership.isJoint])
    case .append(let append): return isInstalling ? [.appendDuringInstall] : dangers(of: append)
    case .appendResponse(.accepted(_, let durable))
    where status.role == .leader && message.term == status.term:
      let isOnQuorum = raft.membership.hasQuorum { $0 == sender || $0 == id && disk.lastIndex >= durable }
      return Self.those([
        .olderTermOnQuorum: durable > raft.commitIndex && position(at: durable).term < status.term
          && isOnQuorum
      ])
    case .readIndex where status.role == .leader:
      return Self.those([
        .forwardedReadBeforeOwnCommit: lacksOwnCommit,
        .forwardedReadWithoutQuorum: !raft.membership.hasQuorum { $0 == sender || $0 == id },
      ])
    default: return []
    }
  }

  private func dangers(of append: Append) -> [CoveragePoint] {
    guard let term = raft.term(at: append.previous.index) else { return [] }
    guard term == append.previous.term else { return [.appendAfterOtherTerm] }
    guard let conflict = append.entries.first(where: { raft.term(at: $0.index) ?? $0.term != $0.term }) else {
      let end = append.entries.last?.index ?? append.previous.index
      return Self.those([
        .appendWithinLog: !append.entries.isEmpty && end < raft.lastIndex,
        .commitBeyondAppend: end < min(append.commit, raft.lastIndex),
      ])
    }
    return Self.those([
      .conflictWithUnwrittenEntries: !disk.has(position(at: raft.lastIndex)),
      .conflictWithMembership: disk.entries.contains { $0.index >= conflict.index && $0.kind == .membership },
    ])
  }

  private var lacksOwnCommit: Bool {
    raft.status.role == .leader && position(at: raft.commitIndex).term < raft.status.term
  }

  private static func those(_ points: KeyValuePairs<CoveragePoint, Bool>) -> [CoveragePoint] {
    points.filter(\.value).map(\.key)
  }
}
