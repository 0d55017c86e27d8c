internal import Logging
internal import MemberHealth
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration
internal import Synchronization

struct ReadinessState {
  var monitor = ReadinessMonitor()
  var timer: Scheduled<Void>?
  /// Whether a peer has said that the cluster has no such member.
  var isUnlisted = false
  /// The cause of the withdrawal that was last logged, or nil if the member is in service.
  var loggedCause: Readiness?
  /// A transfer that fails holds up writes, so a leader whose applier has stalled pauses between its attempts.
  var nextTransfer = NIODeadline.distantPast
}

/// Feeds the `ReadinessMonitor`, publishes its verdict, and sends clients away while the member has withdrawn.
extension ConsensusLoop {
  private static let transferInterval = TimeAmount.seconds(2)

  func scheduleReadinessRound() {
    guard !hasStopped else { return }
    readiness.timer = eventLoop.scheduleTask(in: .nanoseconds(Int64(ReadinessMonitor.period))) {
      self.closeReadinessRound()
      self.scheduleReadinessRound()
    }
  }

  private func closeReadinessRound() {
    // The applier's results may wait in the inbox.
    takeInbox()
    let seen = observe()
    readiness.monitor.closeRound(seen)
    watchdog.withLock { $0.recordRound(of: readiness.monitor) }
    followReadiness()
    for link in peers.links where link.speaksVersion4 {
      guard let peer = link.peer else { continue }
      let frame = PeerFrame.report(readiness.monitor.report(to: peer.rawValue).encoded)
      // The releases that send no such reports close a connection whose control lane has one.
      if readiness.monitor.hasReport(from: peer.rawValue) {
        peers.sendAhead(frame, to: peer)
      } else {
        link.send(frame)
      }
    }
    transferIfApplierStalled()
    endTurn()
  }

  /// To be called from another thread in every period. The loop's next round takes the verdict back.
  func checkForHang() {
    watchdog.withLock { watchdog in
      if let verdict = watchdog.check() { publish(verdict.readiness, isWithdrawn: verdict.isWithdrawn) }
    }
  }

  /// Any thread may call it. Returns the cause for which the member now refuses calls, if it does.
  @discardableResult
  private func publish(_ verdict: Readiness, isWithdrawn: Bool) -> Readiness? {
    let refusesCalls = isWithdrawn && parts.configuration.withdrawsIfNotReady
    published.withLock { $0.readiness = verdict }
    self.isWithdrawn.store(refusesCalls, ordering: .relaxed)
    return refusesCalls ? verdict : nil
  }

  /// To be called when the leader, the disk's space or `serviceStart` has changed.
  func updateReadiness() {
    let seen = observe()
    readiness.monitor.update(seen)
    followReadiness()
  }

  private func observe() -> ReadinessMonitor.Observation {
    // A leader sends only to members, so the peer that said otherwise was behind.
    if status.leader != nil { readiness.isUnlisted = false }
    var seen = ReadinessMonitor.Observation(myself: myself.rawValue)
    seen.leader = status.leader?.rawValue
    // Raft's quorum is that of the membership in force, which a member that is still joining does not have.
    let known = core?.read { $0.membership.voters } ?? []
    let voters = known.isEmpty ? published.withLock { $0.members.filter { !$0.isLearner }.map(\.id) } : known
    seen.voters = voters.map { id in
      let isConnected = link(to: id) != nil || peers.listener?.connection(from: id) != nil
      return ReadinessMonitor.Voter(id: id.rawValue, isConnected: isConnected)
    }
    seen.isMember = !reconfiguration.isRemoved && !readiness.isUnlisted
    seen.hasCaughtUp = serviceStart == .serving
    seen.lacksSpace = parts.lacksSpace()
    seen.syncWait = core?.read { $0.syncWait(at: now) } ?? 0
    seen.lastIndex = core?.read { $0.lastIndex } ?? 0
    seen.commitIndex = core?.read { $0.commitIndex } ?? 0
    // A test's delay of followers' applies ends when a request waits for it.
    seen.appliedIndex = delayedEntries == nil || status.role == .leader ? appliedIndex : seen.commitIndex
    return seen
  }

  private func followReadiness() {
    let cause = publish(readiness.monitor.readiness, isWithdrawn: readiness.monitor.isWithdrawn)
    if let cause { refuseWaitingRequests(.withdrawn(cause)) }
    // This comes last, because the message may go to the disk that hangs.
    if exchange(&readiness.loggedCause, with: cause) != cause { log(withdrawal: cause) }
  }

  private func log(withdrawal cause: Readiness?) {
    guard let cause else {
      return logger.notice("this member takes calls again", metadata: MemberEvent.backInService.metadata([:]))
    }
    logger.warning(
      "this member cannot serve, and sends its clients to the others until it can. `tern status` shows all members",
      metadata: MemberEvent.withdrawn.metadata(["cause": "\(cause.summary)"]))
  }

  /// A write that has been sent to a leader keeps waiting, because it may still commit.
  private func refuseWaitingRequests(_ error: RequestError) {
    var completions = CompletionBatch()
    for proposal in proposals.takeWaiting(where: { !$0.isOwn }) { fail(proposal, error, into: &completions) }
    failReads(error, into: &completions) { !$0.isOwn }
    for query in leaseQueries.takeAll() {
      completions.add(query.eventLoop) { query.completion(.failure(error)) }
    }
    completions.dispatch()
  }

  /// Such a leader can renew no lease. Raft itself steps down for a log that hangs and for a full disk.
  private func transferIfApplierStalled() {
    guard status.role == .leader, readiness.monitor.readiness == .applierStalled,
      readiness.monitor.isWithdrawn,
      transfers.isEmpty, eventLoop.now >= readiness.nextTransfer,
      let successor = readiness.monitor.readyVoters.first
    else { return }
    readiness.nextTransfer = eventLoop.now + Self.transferInterval
    step(.transferLeadership(to: MemberID(successor)))
  }
}
