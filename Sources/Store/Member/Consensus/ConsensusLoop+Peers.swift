internal import Failpoints
internal import Keyspace
internal import Logging
internal import MemberHealth
internal import MetricTypes
internal import NIOCore
internal import Raft
internal import StoreConfiguration
internal import Synchronization

/// Passes on what the links, the listener and the monitor report.
extension ConsensusLoop: PeerLinkOwner, PeerListenerOwner, MonitoredMember {
  func startPeers() -> EventLoopFuture<Void> {
    let listener = PeerListener(
      eventLoop: eventLoop, logger: parts.logger, owner: self, traffic: parts.traffic,
      speaksVersion4: settings.speaksVersion4, longestRoundTrip: settings.longestRoundTrip)
    peers.listener = listener
    streams.receiver = SnapshotReceiver(
      folder: MemberParts.snapshotFolder(in: parts.dataDirectory), platform: parts.platform,
      logger: parts.logger,
      inspect: parts.callbacks.inspectSnapshot, onFailure: parts.callbacks.onFatal,
      onReceived: { [mailbox] in mailbox.post(.snapshotReceived($0, from: $1)) })
    turn { membership.invalidate() }
    let network = parts.platform.network.allowing(roundTrip: settings.longestRoundTrip)
    let listening = settings.member.listenPeerURLs.map {
      listener.listen(on: $0.address, of: network.transport(usingTLS: $0.usesTLS))
    }
    return EventLoopFuture.andAllSucceed(listening, on: eventLoop).map { [self] in
      turn { decide { $0.startedListening($1) } }
      timers.set(.membershipTick, in: ClusterMembership.tickInterval)
      timers.set(.readiness, in: ReadinessTracker.period)
      if phase != .stopped { monitor.start(self) }
    }
  }

  func makeLink(to slot: MemberSlot) -> PeerLink {
    PeerLink(
      slot: slot, traffic: parts.traffic, network: parts.platform.network, eventLoop: eventLoop,
      logger: parts.logger,
      longestRoundTrip: settings.longestRoundTrip, owner: self)
  }

  // MARK: Links

  func hello(for link: PeerLink) -> Hello {
    membership.hello(to: link.slot, introducing: link.needsIntroduction, observeMembership())
  }

  func isWelcome(_ peer: MemberID, _ state: Hello.MembershipState, incarnation: UInt64, over link: PeerLink)
    -> Bool
  {
    let link = peers.state(of: link, at: eventLoop.now)
    let refusal = turn {
      decide {
        $0.judge(peer, state, incarnation: incarnation, over: link, $1)
      } failed: {
        $0.failedToSave(inHandshake: $1)
      }
    }
    return refusal == nil
  }

  func linkRefused(_ link: PeerLink, _ refusal: Welcome) {
    turn { decide { $0.refused(refusal, over: peers.state(of: link, at: eventLoop.now), $1) } }
  }

  func linkOpened(_ link: PeerLink, to peer: MemberID) {
    Failpoints.reach(.peerLinkOpened)
    turn {
      decide { $0.linkOpened(peers.state(of: link, at: eventLoop.now), to: peer, $1) }
      step(.connectionOpened(peer))
      requests.linkOpened(to: peer)
      // The first report follows the greeting, and precedes Raft's messages.
      for output in membership.takeOutputs() { perform(output) }
      peers.sendReport(of: readiness.monitor, over: link)
    }
  }

  func linkClosed(_ link: PeerLink, to peer: MemberID) {
    Failpoints.reach(.peerClosed)
    lostConnection(with: peer) { membership.linkClosed(to: peer) }
  }

  private func lostConnection(with peer: MemberID, record: () -> Void) {
    turn {
      record()
      core?.read { leaders.step(.connectionClosed(peer), &$0, at: now) }
    }
  }

  func received(_ frame: PeerFrame, inControlLaneOf link: PeerLink) {
    guard let peer = link.peer, membership.hasAnnounced(peer), peers.hears(link, at: eventLoop.now) else {
      return
    }
    received(frame, from: peer)
  }

  // MARK: Peers' connections

  func receivedHello(_ hello: Hello) -> Welcome {
    turn {
      decide {
        $0.received(hello, $1)
      } failed: {
        $0.failedToSave(inHandshake: $1)
      }
    }
  }

  func connectionOpened(_ connection: PeerListener.Connection, from hello: Hello) {
    switch hello.purpose {
    case .consensus: turn { decide { $0.connectionOpened(from: hello, $1) } }
    case .snapshot where membership.ignores(hello.from): connection.close()
    case .snapshot: streams.receiver?.take(connection, from: hello.from)
    case .inquiry: break
    }
  }

  func consensusConnectionClosed(from peer: MemberID) {
    lostConnection(with: peer) { membership.connectionClosed(from: peer) }
  }

  func received(_ frame: PeerFrame, from peer: MemberID) {
    Failpoints.reach(.peerReceived)
    switch frame {
    case .report(.lineage(let lineage)): turn { decide { $0.received(lineage, from: peer, $1) } }
    case _ where membership.ignores(peer): break
    case .consensus(let bytes):
      do {
        let (message, time) = (try Message(decoding: bytes), eventLoop.now)
        peers.link(to: peer)?.backlog.received(message.content, at: time)
        parts.platform.receives(message, from: peer)
        core?.raft.step(.message(message, from: peer), at: MonotonicTime(time))
      } catch {
        parts.logger.error("failed to decode message from peer", metadata: ["error": "\(error)"])
      }
    case .forward(let term, let id, let payload):
      requests.received(forward: payload, id: id, term: term, from: peer, as: core?.read { $0.status })
    case .forwardRefused(let id, let isOverload): requests.forwardRefused(id, isOverload: isOverload)
    case .leaseQuery(let id, let lease, let renews):
      requests.received(leaseQuery: lease, id: id, renews: renews, from: peer, at: eventLoop.now)
    case .leaseResponse(let id, let response): requests.received(response, id: id, at: eventLoop.now)
    case .announce(let announcement): turn { membership.received(announcement, from: peer) }
    case .report(.progress(let report)): readiness.received(report, from: peer)
    case .report(.delays(let report)): if core != nil { delays.received(report, from: peer, at: now) }
    case .report(.hashes(let report)): monitor.received(report, from: peer)
    case .report(.controlLaneOffer), .report(.unknown): break
    case .ping(let time): peers.respond(toPingAt: time, from: peer)
    case .pong(let time):
      guard let roundTrip = peers.receivedPong(toPingAt: time, from: peer, at: eventLoop.now) else { return }
      parts.traffic[peer].roundTrips.record(nanoseconds: roundTrip)
      core?.read { delays.measured(roundTrip: roundTrip, to: peer, &$0, at: now) }
    case .hello, .welcome, .welcomeVersion4, .snapshotOffer, .snapshotResume, .snapshotChunk, .snapshotDone,
      .snapshotAccepted:
      parts.logger.warning(
        "unexpected frame type from peer", metadata: ["peer": "\(membership.name(of: peer))"])
    }
  }

  func receivedPartOfFrame(from peer: MemberID, isLast: Bool) {
    if !membership.ignores(peer) { step(.receiving(from: peer, isLast: isLast)) }
  }

  func receivedAll() { turn(takeInbox) }

  // MARK: The monitor

  var monitoredStatus: MemberStatus { published.status.withLock { $0 } }

  func broadcast(_ report: HashReport) { turn { peers.broadcast(.report(.hashes(report))) } }

  func proposeAsSystem(_ command: Command) { turn { requests.proposeAsSystem(command, at: eventLoop.now) } }

  func fence(_ cause: Divergence) { parts.callbacks.onFatal(cause) }
}
