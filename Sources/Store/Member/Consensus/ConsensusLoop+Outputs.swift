internal import Failpoints
internal import Logging
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import Reconfiguration

extension ConsensusLoop {
  /// The one place where the core's outputs are interpreted.
  func perform(_ output: Output) {
    if Failpoints.isPossible { reachFailpoint(before: output) }
    switch output {
    case .persist(let persist): parts.logWriter.submit(.persist(persist))
    case .send(let message, let peer):
      parts.platform.sends(message, to: peer)
      peers.send(message, to: peer)
    case .committed(let index): applyQueue.commit(through: index, at: eventLoop.now)
    case .proposalAccepted(let id, _): proposals.forwarded[id] = nil
    case .proposalRefused(let id, let refusal): refused(id, refusal)
    case .readReady(let ids, let index): readReady(ids, at: index)
    case .readRefused(let ids, _): readRefused(ids)
    case .statusChanged(let status): changed(to: status)
    case .loadEntries(let peer, let from, let maxBytes):
      parts.loader.load(from...LogIndex.max, maxBytes: maxBytes) { [weak self] entries in
        self?.post(.entriesLoaded(for: peer, from: from, entries: entries))
      }
    case .sendSnapshot(let peer): sendSnapshot(to: peer)
    case .installSnapshot(let descriptor): install(descriptor)
    case .membershipChanged: break
    case .lostEntries(let last, let promised):
      parts.onFatal(LostEntries(last: last, promised: promised))
    case .leaderRejected(let index):
      logger.error(
        """
        ignoring a leader that lacks an entry that this member committed. A member's data was probably put back \
        to an older copy. Start all members: those whose data differs from the majority's then stop
        """, metadata: ["index": "\(index)"])
    case .historyDiverged(let index):
      fence(
        Divergence(
          description: """
            the leader lacks the entry that this member committed at index \(index). Another member's data was \
            probably put back to an older copy, so the cluster has lost writes that this member's data still has
            """))
    case .membershipRefused(_, let refusal):
      // The caller that asked for the change retries it.
      logger.debug("membership change rejected", metadata: ["reason": "\(refusal)"])
    }
  }

  private func changed(to new: Status) {
    let old = status
    status = new
    if old.leader != new.leader, new.leader != nil { leaderChanges += 1 }
    noteLeader()
    if old.leader != new.leader { updateReadiness() }
    if old != new {
      logger.info(
        "Raft state changed",
        metadata: [
          "role": "\(new.role)", "term": "\(new.term)", "leader": "\(new.leader.map(name(of:)) ?? "none")",
        ])
    }
    if new.role != .leader {
      lessor.demote()
      reconciler.demote()
    }
    // A follower ignores a snapshot of an earlier term.
    if new.term != old.term { snapshots.cancelStreams() }
    if Failpoints.isPossible { reachFailpoint(between: old, new) }
    if new.leader == nil || new.leader != old.leader || new.term != old.term { reads.requeueRound() }
    settleTransfers()
    if let leader = new.leader {
      // Pending proposals are resent before new ones, because a leader accepts each member's proposals only
      // in the order of their IDs.
      if Planted.has(.proposesAgainTooSoon) { retryVoid(before: new.term) }
      if leader != old.leader, new.term == old.term { resendForwarded(to: leader) }
      retryWaiting()
      if leader != old.leader { reconcile() }
    }
  }
}
