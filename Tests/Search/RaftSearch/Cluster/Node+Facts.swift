import Raft

/// Derives facts from what Raft does, and checks the rules that concern one member alone.
extension Node {
  func position(at index: LogIndex) -> LogPosition {
    LogPosition(index: index, term: raft.term(at: index) ?? 0)
  }

  /// Makes one call of Raft, and reports the election, the commit and the new entries that it has caused.
  mutating func observe(_ effects: inout Effects, _ call: (inout Raft) -> Void) {
    let (before, last, commit) = (raft.status, position(at: raft.lastIndex), raft.commitIndex)
    call(&raft)
    let status = raft.status
    if status.role == .leader, before != status {
      effects.coverage.insert(.election)
      effects.facts.append(.elected(status.term, after: last))
    }
    if status.role == .leader, disk.hardState != HardState(term: status.term, votedFor: id) {
      effects.violate(
        .leaderIsDurable, "it leads term \(status.term), but its disk has \(disk.hardState.text)")
    }
    if raft.commitIndex != commit {
      let position = position(at: raft.commitIndex)
      let isOwn = before.role == .leader && before.term == status.term
      effects.coverage.insert(.commit)
      effects.facts.append(isOwn ? .committed(position, inTerm: status.term) : .takenAsCommitted(position))
    }
    if status.role == .leader,
      let entries = raft.cachedEntries(from: last.index + 1, through: raft.lastIndex, maxBytes: .max)
    {
      effects.facts += entries.map(Fact.appended)
    }
    if raft.membership.voters != applied.membership.voters { effects.coverage.insert(.newVoters) }
  }

  /// Called before the write reaches the disk.
  func observe(_ write: Persist, _ effects: inout Effects) {
    let old = disk.hardState
    if let new = write.hardState, new != old,
      new.term < old.term || (new.term == old.term && old.votedFor != nil)
    {
      effects.violate(.oneDurableVotePerTerm, "it overwrites \(old.text) with \(new.text)")
    }
    guard let first = write.entries.first, let last = write.entries.last else { return }
    guard let previous = disk.position(at: first.index - 1) else {
      return effects.violate(.logMatching, "it writes \(first.position.text) after a gap")
    }
    if first.index <= disk.lastIndex { effects.coverage.insert(.truncation) }
    effects.facts.append(.copied(write.entries, after: previous, ofTerm: last.term))
  }

  /// What a message claims at the moment at which it leaves.
  func fact(in message: Message, to peer: MemberID) -> Fact? {
    switch message.content {
    case .vote(let request) where !disk.has(request.lastPosition):
      return .violated(
        .ackedIsDurable, "it campaigns with \(request.lastPosition.text), which its disk lacks")
    case .voteResponse(granted: true) where !disk.hardState.isBound(to: peer, in: message.term):
      return .violated(
        .oneDurableVotePerTerm,
        "it votes for \(peer.name) in term \(message.term), but its disk has \(disk.hardState.text)")
    case .append(let append):
      return .copied(append.entries, after: append.previous, ofTerm: message.term)
    case .appendResponse(.accepted(_, let durable)) where durable > 0:
      return .acknowledged(durable, inTerm: message.term)
    case .committed(let position): return .takenAsCommitted(position)
    default: return nil
    }
  }
}

extension Effects {
  mutating func violate(_ rule: Rule, _ detail: String) { facts.append(.violated(rule, detail)) }
}

extension HardState {
  /// Whether a member that restarts from this state can vote for nobody but `candidate` in that term.
  func isBound(to candidate: MemberID, in election: Term) -> Bool {
    term > election || (term == election && votedFor == candidate)
  }
}
