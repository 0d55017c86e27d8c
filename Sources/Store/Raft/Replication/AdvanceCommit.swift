internal import Bytes
internal import PlantedBugs

extension Raft {
  /// Commits the entries that are durable on a quorum, provided that the last of them is of the current term.
  ///
  /// Entries of earlier terms are committed only indirectly, never by counting replicas (§5.4.2). The
  /// leader's disk counts like any other, so followers can commit an entry before the leader has written it
  /// (§10.2.1 of the thesis).
  mutating func advanceCommit() {
    guard committed < log.lastIndex, case .leader(let leader) = state else { return }
    let own = durability.index
    let quorum =
      Planted.has(.learnerCountsInQuorum) ? Membership(voters: log.membership.all) : log.membership
    let index = quorum.quorumIndex { member in
      if member == id { return own }
      return leader.position(of: member).map { leader.peers[$0].match } ?? 0
    }
    guard index > committed,
      index >= leader.termStart || Planted.has(.commitsOldTermByCounting)
    else { return }
    var bytes = 0
    for committed in max(committed + 1, min(leader.termStart, index))...index {
      if let entry = log.cachedEntry(at: committed), entry.kind == .command { bytes += entry.payload.count }
    }
    state.leader?.uncommittedBytes -= bytes
    commit(to: index)
    continueMembershipChange()
  }
}
