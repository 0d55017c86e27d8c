internal import Bytes

extension Raft {
  mutating func propose(_ proposals: [Proposal]) {
    guard case .leader(let leader) = state else {
      let refusal = ProposalRefusal.notLeader(leader: status.leader, term: hardState.term)
      for proposal in proposals { outputs.append(.proposalRefused(proposal.id, refusal)) }
      return
    }
    guard leader.transfer == nil, !isDiskBehind else {
      let refusal: ProposalRefusal = leader.transfer == nil ? .notReady : .transferring
      for proposal in proposals { outputs.append(.proposalRefused(proposal.id, refusal)) }
      return
    }
    var uncommitted = leader.uncommittedBytes
    // Payloads may share their memory, and only those that are appended count against the limits.
    let copies = proposals.reduce(uncommitted) { $0 + $1.shared.count } > configuration.maxUncommittedBytes
    for proposal in proposals {
      let bytes = proposal.shared.count
      if bytes > configuration.maxEntryBytes {
        let refusal = ProposalRefusal.tooLarge(bytes: bytes, limit: configuration.maxEntryBytes)
        outputs.append(.proposalRefused(proposal.id, refusal))
      } else if uncommitted > 0, uncommitted + bytes > configuration.maxUncommittedBytes {
        outputs.append(.proposalRefused(proposal.id, .overloaded))
      } else {
        uncommitted += bytes
        let index = log.lastIndex + 1
        let payload = copies ? SharedBytes(proposal.payload) : proposal.shared
        append(Entry(index: index, term: hardState.term, kind: .command, shared: payload))
        outputs.append(.proposalAccepted(proposal.id, at: log.lastPosition))
      }
    }
    state.leader?.batch.waitingBytes += uncommitted - leader.uncommittedBytes
    state.leader?.uncommittedBytes = uncommitted
  }
}
