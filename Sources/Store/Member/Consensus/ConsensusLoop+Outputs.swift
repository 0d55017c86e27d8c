internal import Bytes
internal import Failpoints
internal import Keyspace
internal import Logging
internal import MetricTypes
internal import NIOCore
internal import Raft
internal import StoreAuthorization
internal import StoreConfiguration
internal import Synchronization

/// Carries out what the values decide. Each kind of output is interpreted in one function.
extension ConsensusLoop {
  /// Goes on until no value has anything left. An earlier branch goes first: a new link's greeting must precede what is
  /// sent over it, and no request is answered before the published member list shows what is applied.
  func performOutputs() {
    while phase != .stopped {
      if membership.hasOutputs {
        for output in membership.takeOutputs() { perform(output) }
        continue
      }
      if requests.hasInput, let core {
        requests.feed(&core.raft, at: eventLoop.now) { peers.link(to: $0) != nil }
      }
      if requests.hasOutputs, !membership.isStale {
        for output in requests.takeOutputs() { perform(output) }
        mailbox.deliver(requests.takeResponses())
      } else if let outputs = core?.raft.takeOutputs(), !outputs.isEmpty {
        for output in outputs { perform(output) }
      } else if membership.isStale {
        decide { $0.advance($1) }
      } else if requests.hasChangesToAdvance {
        requests.advanceChanges(membership.observationForChanges(observeMembership()), at: eventLoop.now)
      } else {
        return
      }
    }
  }

  private func perform(_ output: Output) {
    if Failpoints.isPossible { Failpoints.reach(before: output, myself: myself) }
    switch output {
    case .persist(let persist): parts.logWriter.submit(.persist(persist))
    case .send(let message, let peer):
      parts.platform.sends(message, to: peer)
      peers.send(message, to: peer)
    case .committed(let index): feed.commit(through: index, at: eventLoop.now)
    case .proposalAccepted(let id, _): requests.proposalAccepted(id)
    case .proposalRefused(let id, let refusal): requests.proposalRefused(id, refusal)
    case .readReady(let ids, let index): requests.readReady(ids, at: index, now: eventLoop.now)
    case .readRefused(let ids, _): requests.readRefused(ids)
    case .statusChanged(let new):
      let (old, name) = (leaders.status, new.leader.map(membership.name))
      let line = leaders.changed(to: new, leaderName: name, myself: myself, at: now)
      membership.statusChanged(to: new)
      if old.leader != new.leader { perform(readiness.update(observeReadiness())) }
      parts.logger.write(line)
      if old.term != new.term { perform(snapshots.termChanged()) }
      if Failpoints.isPossible { Failpoints.reach(between: old, new) }
      requests.statusChanged(to: new)
    case .loadEntries(let peer, let from, let maxBytes):
      parts.loader.load(from...LogIndex.max, maxBytes: maxBytes) { [mailbox] in
        mailbox.post(.entriesLoaded(for: peer, from: from, entries: $0))
      }
    case .sendSnapshot(let peer):
      let (isReachable, index) = (
        peers.link(toSlotOf: peer)?.target != nil, parts.keyspace.store.checkpointPosition
      )
      perform(snapshots.send(to: peer, isReachable: isReachable, checkpointIndex: index.appliedIndex))
    case .installSnapshot(let descriptor): perform(snapshots.install(descriptor))
    case .membershipChanged: break
    // `ClusterMembership` asks again.
    case .membershipRefused(_, let refusal):
      parts.logger.debug("membership change rejected", metadata: ["reason": "\(refusal)"])
    case .lostEntries(let last, let promised):
      parts.callbacks.onFatal(LostEntries(last: last, promised: promised))
    case .leaderRejected(let index): parts.logger.write(Divergence.leaderRejected(at: index))
    case .historyDiverged(let index): fence(Divergence(lostIndex: index))
    }
  }

  func perform(_ output: ClusterMembership.Output) {
    switch output {
    case .link(let plans, let dials): peers.keepLinks(plans, dials: dials, making: makeLink)
    case .dial(let slot): peers.link(toSlotOf: slot.initialID)?.dial()
    case .drop(let slot): peers.link(toSlotOf: slot.initialID)?.drop()
    case .reset:
      core = nil
      parts.applier.appliedMembership.withLock { $0 = (.none, 0) }
      peers.dropConnections()
    case .startRaft(let configuration, let restored):
      core = Core(Raft(configuration: configuration, restoring: restored, at: now))
      requests.raftStarted(as: configuration.id)
      for peer in peers.links.compactMap(\.peer) { step(.connectionOpened(peer)) }
    case .setPriorities(let priorities): core?.raft.setPriorities(priorities)
    case .send(let frame, let peer): peers.link(to: peer)?.send(frame)
    case .broadcast(let frame): peers.broadcast(frame)
    case .peerRestarted(let peer):
      requests.peerRestarted(peer)
      readiness.peerRestarted(peer)
    case .propose(let command): requests.proposeHousekeeping(command, at: eventLoop.now)
    case .changeMembership(let change, let line):
      let before = core?.raft.membership
      // No request has the ID 0.
      step(.changeMembership(change, id: 0))
      if core?.raft.membership != before { parts.logger.write(line) }
    case .advanceAgain(let delay): timers.set(.reconfiguration, in: delay)
    case .publish(let members):
      published.status.withLock { $0.members = members }
      requests.membersChanged()
    case .saveTable(let table): parts.save(table)
    case .writeDowngradeMarker: parts.writeDowngradeMarker()
    case .leave: parts.callbacks.onLeaving()
    case .exit(let delay): timers.set(.removal, in: delay)
    case .log(let line): parts.logger.write(line)
    case .fail(let error): parts.callbacks.onFatal(error)
    }
  }

  private func perform(_ output: ClientRequests.Output) {
    switch output {
    case .forward(let commands, let term, let leader):
      guard let link = peers.link(to: leader) else { return }
      for (id, command) in commands {
        link.send(.forward(term: term, id: id, payload: SharedBytes(command)))
        Failpoints.reach(.forwardSent)
      }
    case .send(let frame, let peer): peers.link(to: peer)?.send(frame)
    case .sendAhead(let frame, let peer): peers.sendAhead(frame, to: peer)
    case .step(let input): step(input)
    case .propose(let command, let caller, let deadline, let ticket):
      mailbox.submit(command, by: caller, isAuthEnabled: parts.keyspace.isAuthEnabled, until: deadline) {
        [self] error in
        guard let ticket else { return }
        let index = parts.keyspace.position.appliedIndex
        turn { requests.proposalEnded(ticket, error: error, appliedIndex: index, at: eventLoop.now) }
      }
    case .submit(let proposal): mailbox.submit(proposal)
    case .readLeases(let term):
      parts.applier.submit(.readLeases { [mailbox] in mailbox.post(.leasesRead($0, term: term)) })
    case .countLeases(let renewed, let expired):
      parts.metrics.leasesRenewed.add(renewed)
      parts.metrics.leasesExpired.add(expired)
    case .startService:
      precondition(
        parts.keyspace.position.appliedIndex >= feed.appliedIndex, "the keyspace lacks applied entries")
      published.hasCaughtUp.store(true, ordering: .releasing)
      parts.logger.info("caught up with the cluster", metadata: ["index": "\(feed.appliedIndex)"])
      perform(readiness.update(observeReadiness()))
    case .log(let line): parts.logger.write(line)
    case .fail(let error): parts.callbacks.onFatal(error)
    }
  }

  func perform(_ outputs: [SnapshotTransfers.Output]) {
    for output in outputs {
      switch output {
      case .send(let name, let peer):
        guard let target = peers.link(toSlotOf: peer)?.target else {
          preconditionFailure("the peer has no link")
        }
        let order = SnapshotOrder(
          target: target.address, usesTLS: target.usesTLS,
          hello: membership.hello(to: peer, .snapshot, observeMembership()),
          term: leaders.status.term, name: name,
          membership: { [applier = parts.applier] in applier.appliedMembership.withLock { $0.membership } })
        streams.send(order) { [mailbox] in mailbox.post(.snapshotStreamEnded(name: name, to: peer)) }
      case .cancel(let name): streams.cancel(name: name)
      case .step(let input): step(input)
      case .discard(let snapshot): snapshot.discard()
      case .install(let snapshot):
        Failpoints.reach(.snapshotBeforeInstall)
        for older in feed.submitSnapshot(at: snapshot.descriptor.position.index, now: eventLoop.now) {
          perform(older)
        }
        if membership.view.needsDowngradeMarker(before: nil) { parts.writeDowngradeMarker() }
        parts.install(snapshot) { [mailbox] in mailbox.post(.snapshotInstalled(snapshot.descriptor)) }
      case .cutLog(let position): parts.logWriter.submit(.cut(position))
      case .fail(let error): parts.callbacks.onFatal(error)
      }
    }
  }

  func perform(_ output: ApplyFeed.Output) {
    switch output {
    case .apply(let entries):
      if membership.view.needsDowngradeMarker(before: entries) { parts.writeDowngradeMarker() }
      parts.applier.submit(.entries(entries))
    case .load(let range):
      parts.platform.readsBack(through: range.upperBound)
      parts.loader.load(range, maxBytes: settings.tuning.applyBatchBytes) { [mailbox] in
        mailbox.post(.committedEntriesLoaded(from: range.lowerBound, entries: $0))
      }
    }
  }

  func perform(_ verdict: ReadinessTracker.Verdict) {
    published.publish(verdict.readiness, refusesCalls: verdict.refusesCalls)
    if verdict.refusesCalls { mailbox.deliver(requests.failAll(.withdrawn(verdict.readiness))) }
    parts.logger.write(verdict.message)
  }
}
