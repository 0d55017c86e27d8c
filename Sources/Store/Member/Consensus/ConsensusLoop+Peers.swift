internal import Failpoints
internal import Keyspace
internal import Logging
internal import MemberHealth
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration
internal import Synchronization

extension ConsensusLoop: PeerLinkOwner, PeerListenerOwner {
  private var longestRoundTrip: TimeAmount { TimeAmount(parts.configuration.timing.longestRoundTrip) }

  func startPeers() -> EventLoopFuture<Void> {
    let listener = PeerListener(
      eventLoop: eventLoop, logger: logger, owner: self, traffic: parts.traffic,
      speaksVersion4: speaksVersion4, longestRoundTrip: longestRoundTrip)
    peers.listener = listener
    snapshots.receiver = SnapshotReceiver(
      folder: parts.snapshotFolder, platform: parts.platform, logger: logger,
      inspect: parts.inspectSnapshot, onFailure: parts.onFatal,
      onReceived: { [weak self] in self?.post(.snapshotReceived($0, from: $1)) })
    viewChanged()
    let network = parts.platform.network.allowing(roundTrip: longestRoundTrip)
    let listening = parts.member.listenPeerURLs.map {
      listener.listen(on: $0.address, of: network.transport(usingTLS: $0.usesTLS))
    }
    return EventLoopFuture.andAllSucceed(listening, on: eventLoop).map { [self] in
      peers.isListening = true
      updateLinks()
      startVotingIfAdmitted()
      warnIfNoLeader()
      scheduleTick()
      scheduleReadinessRound()
      monitor?.start(self)
    }
  }

  /// Keeps a link to every member that this one knows of.
  func updateLinks() {
    guard !hasStopped else { return }
    let known = view.directory.reachable.map { MemberID($0.id) }
    let guests = peers.guests.filter { !known.contains(where: $0.slot.sharesSlot) }
    let before = peers.links
    peers.keepLinks(to: (known + guests.map(\.slot)).filter { !identity.slot.holds($0) }.map(MemberSlot.init))
    {
      [parts, eventLoop, logger] in
      PeerLink(
        slot: $0, traffic: parts.traffic, network: parts.platform.network, eventLoop: eventLoop,
        logger: logger, longestRoundTrip: longestRoundTrip, owner: self)
    }
    for link in peers.links {
      if let guest = guests.last(where: { $0.slot == link.slot.initialID }),
        !before.contains(where: { $0 === link })
      {
        link.announcedURLs = guest.peerURLs
      }
      link.setTargets(view.directory.targets(of: link.slot.initialID, announced: link.announcedURLs))
      if peers.isListening, link.target == nil { link.dial() }
    }
  }

  func hello(to peer: MemberID, _ purpose: Hello.Purpose) -> Hello {
    Hello(
      clusterID: identity.clusterID, from: myself, to: peer, membershipState: membershipState,
      incarnation: identity.incarnation, process: parts.seed, purpose: purpose)
  }

  var announcement: Announcement {
    let record = view.known.table.isEmpty ? nil : view.directory.record(holding: myself)
    // Under etcd's flags the table counts first. After an update it is ahead of the flags, until the next start.
    let listed = parts.configuration.isOnlyInitial ? record?.peerURLs ?? [] : []
    let configured = parts.member.peerURLs.map(\.description)
    var announcement = Announcement(
      level: identity.isAdmitted ? parts.maxLevel : .v1,
      slot: record.map { MemberID($0.id) } ?? identity.slot.initialID,
      peerURLs: listed + configured.filter { !listed.contains($0) },
      tableIndex: record == nil ? 0 : view.known.index)
    if view.hasRunPreviousRelease, record == nil {
      (announcement.hasRunPreviousRelease, announcement.tableIndex) = (true, view.appliedIndex)
    }
    announcement.caughtUp = reconciler.caughtUp
    return announcement
  }

  func announce() {
    announceLineage(evenIfUnchanged: peers.announced == nil)
    let announcement = announcement
    guard announcement != peers.announced else { return }
    peers.announced = announcement
    peers.broadcast(.announce(announcement))
  }

  func startCore() {
    precondition(
      core == nil && identity.isAdmitted, "Raft starts once, and only in an admitted data directory")
    let raft = Raft(configuration: raftConfiguration, restoring: restored, at: now)
    core = Core(raft)
    if raft.membership == Membership.none {
      logger.notice(
        "waiting for the leader to add this member's new data directory as a learner",
        metadata: ["id": "\(myself)"])
    }
    for link in peers.links {
      if let peer = link.peer { step(.connectionOpened(peer)) } else { link.dial() }
    }
    publishMembers()
    announce()
    endTurn()
  }

  private var raftConfiguration: RaftConfiguration {
    let configuration = parts.configuration
    let limits = configuration.limits
    return RaftConfiguration(
      id: myself,
      heartbeatInterval: configuration.timing.heartbeatInterval.nanoseconds,
      idleHeartbeatDelay: idleHeartbeatDelay,
      electionTimeout: configuration.timing.electionTimeout.nanoseconds,
      maxElectionTimeout: configuration.timing.longestElectionTimeout.nanoseconds,
      maxBatchDelay: 10_000_000,
      maxInflightMessages: limits.maxInflightMessages,
      maxInflightBytes: limits.maxInflightBytes,
      maxMessageBytes: limits.maxMessageBytes,
      maxUncommittedBytes: limits.maxUncommittedBytes,
      maxEntryBytes: limits.maxRequestBytes + (64 << 10) + CommandEnvelope.headerLength,
      maxCachedBytes: parts.tuning.cachedEntryBytes,
      priorities: view.directory.priorities,
      slotMask: ClusterConfiguration.slotMask,
      seed: parts.seed ^ myself.rawValue)
  }

  /// Heartbeats are most of an idle member's work. An interval that the operator has set stays as it is.
  var idleHeartbeatDelay: UInt64 {
    let timing = parts.configuration.timing
    return timing.isAdaptive ? timing.heartbeatInterval.nanoseconds : 0
  }

  // MARK: What links and the listener report

  func hello(for link: PeerLink) -> Hello {
    var hello = hello(to: link.slot.initialID, .consensus)
    if speaksVersion4 { hello.offerVersion4(introducing: link.needsIntroduction ? announcement : nil) }
    return hello
  }

  func isWelcome(
    _ peer: MemberID, _ membershipState: Hello.MembershipState, incarnation: UInt64, over link: PeerLink
  ) -> Bool {
    let verdict = handshakeRules.verdict(
      onWelcomeFrom: peer, membershipState, incarnation: incarnation, in: link.slot,
      isVersion4: link.speaksVersion4)
    return perform(
      verdict, on: peer, membershipState, incarnation: incarnation, clusterID: identity.clusterID) == nil
  }

  func linkOpened(_ link: PeerLink, to peer: MemberID) {
    Failpoints.reach(.peerLinkOpened)
    logger.info("connected to peer", metadata: ["peer": "\(name(of: peer))"])
    if link.speaksVersion4 {
      // The lineage goes first, so that the peer can judge all that follows.
      if let lineage { link.send(.report(lineage.report)) }
      link.send(.announce(announcement))
      link.send(.report(PeerSet.controlLaneOffer))
    }
    startVotingIfAdmitted()
    step(.connectionOpened(peer))
    resendForwarded(to: peer)
    retryWaiting()
    publishMembers()
    reconcile()
    endTurn()
  }

  func linkClosed(_ link: PeerLink, to peer: MemberID) {
    Failpoints.reach(.peerClosed)
    logger.info("lost connection to peer", metadata: ["peer": "\(name(of: peer))"])
    stepNotingSuspicion(.connectionClosed(peer))
    publishMembers()
    endTurn()
  }

  func linkRefused(_ link: PeerLink, _ refusal: Welcome) {
    let peer = name(of: link.slot.initialID)
    func log(_ reason: String) {
      // An added member refuses everyone until it has learned its ID, and logs its own problems.
      let record = view.directory.record(holding: link.slot.initialID)
      if let record, !record.isInitial, record.incarnation == nil { return }
      guard exchange(&link.loggedRefusal, with: reason) != reason else { return }
      logger.error("peer rejected the connection", metadata: ["peer": "\(peer)", "reason": "\(reason)"])
    }
    identityState.admission.noteSignOfCluster()
    switch refusal {
    case .refusedIncarnation where identity.hasInitialID && !identity.isAdmitted: takeOwnID(refusedBy: peer)
    case .refusedIncarnation: parts.onFatal(RefusedIdentity(name: parts.member.name, peer: peer))
    case .refusedReplaced(let successor):
      parts.onFatal(ReplacedIdentity(name: parts.member.name, id: myself, successor: successor))
    case .refused(let reason):
      if reason == Self.strangerRefusal { readiness.isUnlisted = true }
      log(reason)
    case .redirected(let reason, let copy):
      // The first redirect may only mean that the peer lags, and needs an introduction.
      if let reason = follow(copy, from: peer, reason: reason), link.wasRedirected { log(reason) }
    case .accepted: break
    }
    endTurn()
  }

  func receivedHello(_ hello: Hello) -> Welcome {
    if hello.membershipState != .bootstrapping, identity.slot.holds(hello.to) {
      identityState.admission.noteSignOfCluster()
    }
    let refusal = perform(
      handshakeRules.verdict(on: hello), on: hello.from, hello.membershipState,
      incarnation: hello.incarnation,
      clusterID: hello.clusterID)
    return refusal ?? .accepted(myself, membershipState, incarnation: identity.incarnation)
  }

  func connectionOpened(_ connection: PeerListener.Connection, from hello: Hello) {
    switch hello.purpose {
    case .consensus:
      peers.announcements[hello.from] = nil
      publishMembers()
      let link = peers.link(toSlotOf: hello.from)
      let lastProcess = peers.processes.updateValue(hello.process, forKey: hello.from)
      if lastProcess != hello.process {
        proposals.lastForwarded[hello.from] = nil
        readiness.monitor.forget(hello.from.rawValue)
        // The peer may have restarted at its new URL, while its last process hangs at the old one.
        if lastProcess != nil, let target = link?.target,
          !view.directory.targets(of: hello.from, announced: []).contains(target)
        {
          link?.drop()
        }
      }
      // The link to the slot's previous directory may be dead without our knowing, since nothing is sent over
      // it that would reveal that.
      if let peer = link?.peer, peer != hello.from { link?.drop() }
      if let introduction = hello.introduction { noteURLs(introduction.peerURLs, of: hello.from) }
      link?.dial()
    case .snapshot: receiveSnapshot(over: connection, from: hello.from)
    case .inquiry: break
    }
  }

  func consensusConnectionClosed(from peer: MemberID) {
    peers.announcements[peer] = nil
    publishMembers()
    stepNotingSuspicion(.connectionClosed(peer))
    endTurn()
  }

  func received(_ frame: PeerFrame, from peer: MemberID) {
    Failpoints.reach(.peerReceived)
    if case .report(let report) = frame, let theirs = try? Lineage(report: report) {
      return received(theirs, from: peer)
    }
    guard !identityState.conflicts(with: peer) else { return }
    switch frame {
    case .consensus(let bytes):
      do {
        let message = try MessageCodec.decode(bytes)
        link(to: peer)?.backlog.received(message.content, at: eventLoop.now)
        parts.platform.receives(message, from: peer)
        step(.message(message, from: peer))
      } catch {
        logger.error("failed to decode message from peer", metadata: ["error": "\(error)"])
      }
    case .forward(let term, let id, let payload): takeForwarded(payload, id: id, term: term, from: peer)
    case .forwardRefused(let id, let isOverload): forwardRefused(id, isOverload: isOverload)
    case .leaseQuery(let id, let lease, let renews):
      respondToLeaseQuery(lease, id: id, renews: renews, for: peer)
    case .leaseResponse(let id, let response): receivedLeaseResponse(id, response)
    case .announce(let announcement): received(announcement, from: peer)
    case .report(let report): received(report: report, from: peer)
    case .ping(let time):
      if link(to: peer)?.speaksVersion4 == true { peers.sendAhead(.pong(time), to: peer) }
    case .pong(let time):
      guard time <= now.nanoseconds else { return }
      link(to: peer)?.backlog.receivedPong(toPingAt: .uptimeNanoseconds(time), at: eventLoop.now)
      measured(roundTrip: now.nanoseconds - time, to: peer)
    case .hello, .welcome, .welcomeVersion4, .snapshotOffer, .snapshotResume, .snapshotChunk, .snapshotDone,
      .snapshotAccepted:
      logger.warning("unexpected frame type from peer", metadata: ["peer": "\(name(of: peer))"])
    }
  }

  private func received(_ announcement: Announcement, from peer: MemberID) {
    peers.announcements[peer] = announcement
    if peers.isListening { startVotingIfAdmitted() }
    noteURLs(announcement.peerURLs, of: peer)
    publishMembers()
    reconcile()
  }

  private func noteURLs(_ urls: [String], of peer: MemberID) {
    guard let link = peers.link(toSlotOf: peer), link.announcedURLs != urls else { return }
    link.announcedURLs = urls
    updateLinks()
  }

  /// An announcement proves that the peer's hello was accepted, and that its lineage has been judged.
  func received(_ frame: PeerFrame, inControlLaneOf link: PeerLink) {
    guard let peer = link.peer, peers.announcements[peer] != nil, peers.hears(link, at: eventLoop.now) else {
      return
    }
    received(frame, from: peer)
  }

  func receivedPartOfFrame(from peer: MemberID, isLast: Bool) {
    if !identityState.conflicts(with: peer) { step(.receiving(from: peer, isLast: isLast)) }
  }

  func receivedAll() {
    drain()
  }
}

extension Duration {
  var nanoseconds: UInt64 {
    UInt64(components.seconds) * 1_000_000_000 + UInt64(components.attoseconds / 1_000_000_000)
  }
}
