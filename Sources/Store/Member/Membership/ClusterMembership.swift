internal import Bytes
internal import Host
internal import Keyspace
internal import Logging
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

/// Decides who this member is, whom it talks to, when it may vote, and which changes of members it proposes.
///
/// A handshake or its refusal is answered at once. Most other inputs only record what has happened. What follows from the
/// state is decided in `advance`, which the loop calls while `isStale`. For example, a peer's announcement is just stored.
/// `advance` then finds that enough peers know this directory, and starts Raft, or that all members understand level 2,
/// and proposes that.
///
/// A call may change `identity`. The loop saves that before it keeps the new value or performs an output, as it does with
/// Raft's hard state. If the save fails, it keeps the old value and tells it so. So a peer is never accepted, and Raft never
/// starts, on the strength of something that a crash would undo.
///
/// Invariants: Raft starts once under each ID, and only in an admitted directory. One call changes `identity` at most once.
struct ClusterMembership {
  enum Output {
    /// Keep exactly these links, and dial the new ones if `dials`.
    case link([LinkPlan], dials: Bool)
    case dial(MemberSlot)
    /// Close the link to force a new handshake.
    case drop(MemberSlot)
    /// The IDs have changed. Discard Raft and the applied membership, and close all connections.
    case reset
    case startRaft(RaftConfiguration, RestoredState)
    case setPriorities([MemberID: Int])
    case send(PeerFrame, to: MemberID)
    case broadcast(PeerFrame)
    case peerRestarted(MemberID)
    case propose(Command)
    /// Step the change, and log the line if Raft accepts it.
    case changeMembership(MembershipChange, LogLine)
    /// Call `invalidate` after this time.
    case advanceAgain(after: TimeAmount)
    case publish([MemberStatus.Peer])
    /// These two files are written in the background, because the member can do without them.
    case saveTable(TableCopy)
    case writeDowngradeMarker
    /// This member is being removed, and should finish its clients' requests.
    case leave
    /// It has been removed, and ends with `RemovedMember` after this time.
    case exit(after: TimeAmount)
    case log(LogLine)
    case fail(any Error)
  }

  static let tickInterval = TimeAmount.seconds(1)
  /// An unchanged announcement is repeated, so that nothing depends on the delivery of one frame.
  private static let ticksPerAnnouncement = 5
  private static let ticksPerLeaderCheck = 10
  private static let ticksPerLevelCheck = 60

  private let settings: MemberSettings
  private var state: IdentityState
  private(set) var view: MemberView
  private var peers = KnownPeers()
  private var upkeep: MembershipUpkeep
  private var warning = NoLeaderWarning()
  /// The persistent state from which Raft starts.
  private var restored: RestoredState
  private var isListening = false
  /// Whether a peer has said that the cluster has no such member, since a leader was last known.
  private var isUnlisted = false
  private var ticks = 0
  private var outputs: [Output] = []
  /// Whether `advance` may have something to do.
  private(set) var isStale = false

  /// `cached` is what the file `members` holds.
  init(
    _ settings: MemberSettings, identity: DataIdentity, view: MemberView, restored: RestoredState,
    appliedTerm: Term,
    cached: TableCopy?
  ) {
    self.settings = settings
    self.view = view
    self.restored = restored
    state = IdentityState(identity, configuration: settings.configuration, maxLevel: settings.maxLevel)
    upkeep = MembershipUpkeep(settings, appliedTerm: appliedTerm, cached: cached)
  }

  var identity: DataIdentity { state.data }
  var myself: MemberID { state.data.memberID }
  var isMember: Bool { !upkeep.isRemoved && !isUnlisted }

  func name(of id: MemberID) -> String { view.directory.name(of: id) }

  /// Whether the peer has another history of a cluster that was started twice. All that it sends is then ignored.
  @inline(__always) func ignores(_ peer: MemberID) -> Bool { state.conflicts(with: peer) }

  /// An announcement proves that the peer's hello was accepted, and that its lineage has been judged.
  func hasAnnounced(_ peer: MemberID) -> Bool { peers.announcements[peer] != nil }

  // MARK: The member's own events

  mutating func invalidate() { isStale = true }

  /// Links dial only once their peers can call back.
  mutating func startedListening(_ seen: MembershipObservation) {
    (isListening, isStale) = (true, true)
    checkLeader(seen)
  }

  /// To be called in every `tickInterval`. It retries lost proposals and announcements.
  mutating func tick(_ seen: MembershipObservation) {
    ticks += 1
    isStale = true
    if let peer = state.passSecond() { change(.ownID, through: name(of: peer), seen) }
    if ticks.isMultiple(of: Self.ticksPerAnnouncement) { peers.announced = nil }
    if ticks.isMultiple(of: Self.ticksPerLeaderCheck) { checkLeader(seen) }
    if ticks.isMultiple(of: Self.ticksPerLevelCheck) {
      outputs += upkeep.levelWarnings(view, myself: myself, seen)
    }
  }

  mutating func statusChanged(to status: Status) {
    if status.role != .leader { upkeep.demote() }
    // A leader sends only to members, so the peer that said otherwise was behind.
    if status.leader != nil { (isUnlisted, isStale) = (false, true) }
  }

  /// To be called after each applied batch or snapshot. `system` is nil if it has not changed.
  mutating func applied(_ position: LogPosition, system: SystemState?, membershipIndex: LogIndex) {
    let (level, downgradeIndex) = (view.system.level, view.downgradeIndex)
    if view.applied(position.index, system: system) || peers.hasGuest(upTo: view.index) { isStale = true }
    if upkeep.applied(term: position.term, membershipIndex: membershipIndex) { isStale = true }
    if let system, system.level != level {
      outputs.append(.log(.notice("feature level changed", metadata: ["level": "\(system.level.rawValue)"])))
    }
    // The end of a downgrade restores the marker for the next one.
    if view.downgradeIndex != downgradeIndex { outputs.append(.writeDowngradeMarker) }
  }

  mutating func failedToSave(_ error: any Error) {
    isStale = false
    outputs.append(.fail(error))
  }

  /// Returns the refusal of the peer. A full disk only delays its handshake.
  mutating func failedToSave(inHandshake error: any Error) -> Welcome {
    // The discarded value may have noted that the peer has data.
    state.admission.noteSignOfCluster()
    if (error as? FileError)?.isOutOfSpace == true {
      return .refused(reason: "the peer's disk is full: \(error)")
    }
    failedToSave(error)
    return .refused(reason: "the peer is shutting down after a fatal error")
  }

  // MARK: Handshakes

  func hello(to peer: MemberID, _ purpose: Hello.Purpose, _ seen: MembershipObservation) -> Hello {
    Hello(
      clusterID: identity.clusterID, from: myself, to: peer, membershipState: state.membershipState(seen),
      incarnation: identity.incarnation, process: settings.seed, purpose: purpose)
  }

  func hello(to slot: MemberSlot, introducing: Bool, _ seen: MembershipObservation) -> Hello {
    var hello = hello(to: slot.initialID, .consensus, seen)
    if settings.speaksVersion4 { hello.offerVersion4(introducing: introducing ? announcement : nil) }
    return hello
  }

  mutating func received(_ hello: Hello, _ seen: MembershipObservation) -> Welcome {
    if hello.membershipState != .bootstrapping, identity.slot.holds(hello.to) {
      state.admission.noteSignOfCluster()
    }
    let peer = PeerDirectory(
      id: hello.from, state: hello.membershipState, incarnation: hello.incarnation, clusterID: hello.clusterID
    )
    return follow(handshakeRules(seen).verdict(on: hello), on: peer, seen)
      ?? .accepted(myself, state.membershipState(seen), incarnation: identity.incarnation)
  }

  /// Judges the peer that has accepted this member's own handshake. Returns the refusal, or nil if it is accepted too.
  mutating func judge(
    _ id: MemberID, _ peerState: Hello.MembershipState, incarnation: UInt64, over link: LinkState,
    _ seen: MembershipObservation
  ) -> Welcome? {
    let verdict = handshakeRules(seen).verdict(
      onWelcomeFrom: id, peerState, incarnation: incarnation, in: link.slot, isVersion4: link.speaksVersion4)
    let peer = PeerDirectory(
      id: id, state: peerState, incarnation: incarnation, clusterID: identity.clusterID)
    return follow(verdict, on: peer, seen)
  }

  /// Acts on a peer's refusal of this member's handshake.
  mutating func refused(_ refusal: Welcome, over link: LinkState, _ seen: MembershipObservation) {
    let (peer, own) = (name(of: link.slot.initialID), settings.member.name)
    var complaint: String?
    state.admission.noteSignOfCluster()
    switch refusal {
    case .refusedIncarnation where identity.hasInitialID && !identity.isAdmitted:
      change(.ownID, through: peer, seen)
    case .refusedIncarnation: outputs.append(.fail(RefusedIdentity(name: own, peer: peer)))
    case .refusedReplaced(let successor):
      outputs.append(.fail(ReplacedIdentity(name: own, id: myself, successor: successor)))
    case .refused(let reason):
      if reason == IdentityState.strangerRefusal { isUnlisted = seen.leader == nil }
      complaint = reason
    case .redirected(let reason, let copy):
      complaint = follow(copy, from: peer, reason: reason, seen)
      // The first redirect may only mean that the peer lags, and needs an introduction.
      if !link.wasRedirected { complaint = nil }
    case .accepted: break
    }
    if let line = complaint.flatMap({ peers.noteRefusal($0, by: link.slot, view.directory) }) {
      outputs.append(.log(line))
    }
  }

  func handshakeRules(_ seen: MembershipObservation) -> HandshakeRules {
    HandshakeRules(
      identity: identity, ownState: state.membershipState(seen), isBlank: isBlank(seen),
      speaksVersion4: settings.speaksVersion4, configuredClusterID: settings.configuration.clusterID,
      admitsLateFounders: settings.configuration.isOnlyInitial, view: view, guests: peers.guests,
      membership: seen.appliedMembership, appliedIndex: view.appliedIndex)
  }

  /// Returns the refusal, or nil if the peer is accepted.
  private mutating func follow(
    _ verdict: HandshakeRules.Verdict, on peer: PeerDirectory, _ seen: MembershipObservation
  ) -> Welcome? {
    switch verdict {
    case .accept: return nil
    case .meet:
      if state.meet(peer, isMember: state.membershipState(seen).isMember) { return nil }
    case .acceptSuccessor(let slot):
      state.forget(slot.initialID, incarnation: peer.incarnation)
      return nil
    case .acceptGuest(let guest):
      peers.add(guest)
      isStale = true
      return nil
    case .claim:
      outputs += upkeep.propose(
        .members(.claim(id: peer.id.rawValue, incarnation: peer.incarnation)), view, seen)
      return .redirected(reason: "the member's ID has not been assigned yet", view.known)
    case .joinCluster:
      change(.recoveredCluster(peer.clusterID), through: name(of: peer.id), seen)
      return .refused(reason: "the peer is joining this cluster")
    case .stranger:
      if let line = state.noteStranger(peer.id, named: name(of: peer.id)) { outputs.append(.log(line)) }
      return .refused(reason: IdentityState.strangerRefusal)
    case .refuse(.refusedIncarnation):
      // A directory of a recovered cluster's member learns the cluster's ID from this call.
      if peer.clusterID != identity.clusterID, let link = seen.link(toSlotOf: peer.id) {
        outputs.append(.dial(link.slot))
      }
    case .refuse(let refusal): return refusal
    }
    if let line = state.noteRefusal(of: peer, named: name(of: peer.id)) { outputs.append(.log(line)) }
    return .refusedIncarnation
  }

  // MARK: Joining

  /// Term 0 proves that this directory has never voted, nor heard from a leader.
  private func isBlank(_ seen: MembershipObservation) -> Bool {
    !state.membershipState(seen).isMember && term(seen) == 0
  }

  private func term(_ seen: MembershipObservation) -> Term {
    seen.raft?.status.term ?? restored.hardState.term
  }

  /// Acts on the member table that a peer sent with a refusal. Returns the reason to log, if it was of no help.
  private mutating func follow(
    _ copy: TableCopy, from peer: String, reason: String, _ seen: MembershipObservation
  )
    -> String?
  {
    if isBlank(seen) {
      guard let step = state.joinStep(after: copy, view, as: settings.member) else { return reason }
      isUnlisted = step == .notListed && seen.leader == nil
      switch step {
      case .notListed: return settings.member.notListedComplaint
      case .wait: break
      case .admit: state.admitByTable()
      case .takeOwnID: change(.ownID, through: peer, seen)
      case .move(let record, let claims):
        change(
          state.move(to: record, in: copy.clusterID, claims: claims, as: settings.member), through: peer, seen
        )
      }
    } else {
      guard state.trusts(copy, view, hasEntries: seen.hasEntries) else { return reason }
    }
    view.learn(copy)
    isStale = true
    return nil
  }

  /// Changes the IDs of a blank directory, and forgets what was known under the previous ones.
  private mutating func change(
    _ change: IdentityState.IDChange, through peer: String, _ seen: MembershipObservation
  ) {
    if case .ownID = change { precondition(seen.raft == nil, "cannot take an own ID after Raft has started") }
    outputs += [.log(state.change(to: change, term: term(seen), through: peer)), .reset]
    restored.snapshot.membership = .none
    view.moved(identity)
    peers.removeGuests(upTo: .max)
    isStale = true
  }

  // MARK: Connections

  mutating func linkOpened(_ link: LinkState, to peer: MemberID, _ seen: MembershipObservation) {
    outputs.append(.log(.info("connected to peer", metadata: ["peer": "\(name(of: peer))"])))
    peers.linkOpened(link.slot)
    isStale = true
    guard link.speaksVersion4 else { return }
    // The lineage goes first, so that the peer can judge all that follows.
    if let lineage = lineage(seen) { outputs.append(.send(.report(.lineage(lineage)), to: peer)) }
    outputs += [.send(.announce(announcement), to: peer), .send(.report(.controlLaneOffer), to: peer)]
  }

  mutating func linkClosed(to peer: MemberID) {
    outputs.append(.log(.info("lost connection to peer", metadata: ["peer": "\(name(of: peer))"])))
    isStale = true
  }

  /// A peer's consensus connection was accepted.
  mutating func connectionOpened(from hello: Hello, _ seen: MembershipObservation) {
    outputs += peers.connectionOpened(from: hello, link: seen.link(toSlotOf: hello.from), view.directory)
    isStale = true
  }

  mutating func connectionClosed(from peer: MemberID) {
    peers.connectionClosed(from: peer)
    isStale = true
  }

  mutating func received(_ announcement: Announcement, from peer: MemberID) {
    peers.received(announcement, from: peer)
    isStale = true
  }

  mutating func received(_ theirs: Lineage, from peer: MemberID, _ seen: MembershipObservation) {
    state.lineages[peer] = theirs
    if let own = lineage(seen) { compareLineages(with: own) }
  }

  // MARK: Deciding

  /// Takes all steps that the present state allows.
  mutating func advance(_ seen: MembershipObservation) {
    if seen.raft == nil, isListening {
      if let line = state.admitIfAllowed(seen, peers, view) { outputs.append(.log(line)) }
      // It stays stale, because the other steps need to see Raft.
      if identity.isAdmitted { return startRaft(seen) }
    }
    isStale = false
    peers.removeGuests(upTo: view.index)
    outputs += upkeep.followTable(view, myself: myself, isBlank: isBlank(seen), at: seen.now)
    outputs.append(.publish(members(seen)))
    outputs += upkeep.reconcile(view, state, own: announcement, peers, seen)
    announce(seen)
  }

  private mutating func startRaft(_ seen: MembershipObservation) {
    outputs.append(
      .startRaft(settings.raftConfiguration(id: myself, priorities: view.directory.priorities), restored))
    if restored.memberships.last?.membership ?? restored.snapshot.membership == .none {
      outputs.append(
        .log(
          .notice(
            "waiting for the leader to add this member's new data directory as a learner",
            metadata: ["id": "\(myself)"])))
    }
    outputs += seen.links.filter { $0.peer == nil }.map { .dial($0.slot) }
  }

  private mutating func announce(_ seen: MembershipObservation) {
    if let own = lineage(seen), peers.announced == nil || own != state.lineages.announced {
      state.lineages.announced = own
      outputs.append(.broadcast(.report(.lineage(own))))
      compareLineages(with: own)
    }
    let own = announcement
    if exchange(&peers.announced, with: own) != own { outputs.append(.broadcast(.announce(own))) }
  }

  private mutating func compareLineages(with own: Lineage) {
    outputs += state.lineages.compare(with: own).map {
      .log(.error(Lineage.splitAdvice, metadata: ["peer": "\(name(of: $0))"]))
    }
  }

  private mutating func checkLeader(_ seen: MembershipObservation) {
    let cluster = NoLeaderWarning.Cluster(
      state: state, isBlank: isBlank(seen), isOnlyInitial: settings.configuration.isOnlyInitial,
      directory: view.directory, peers: peers, seen: seen)
    outputs += warning.check(cluster).map { .log($0) }
  }

  // MARK: Outputs

  var hasOutputs: Bool { !outputs.isEmpty }

  /// The links come first, since other outputs may use them.
  mutating func takeOutputs() -> [Output] {
    let links = peers.changedLinks(view.directory, ownSlot: identity.slot, dials: isListening)
    return (links.map { [.link($0, dials: isListening)] } ?? []) + exchange(&outputs, with: [])
  }

  private var announcement: Announcement {
    var announcement = Announcement(of: identity, view, settings)
    announcement.caughtUp = upkeep.caughtUp
    return announcement
  }

  private func lineage(_ seen: MembershipObservation) -> Lineage? {
    state.lineage(view, hasEntries: seen.hasEntries)
  }

  private func members(_ seen: MembershipObservation) -> [MemberStatus.Peer] {
    view.directory.listing(under: seen.appliedMembership, myself: myself).map { member in
      MemberStatus.Peer(
        id: member.id, name: member.record.name, peerURLs: member.record.peerURLs,
        clientURLs: member.record.clientURLs, isLearner: member.isLearner,
        isConnected: member.id == myself || seen.link(to: member.id) != nil,
        level: member.id == myself ? settings.maxLevel : seen.link(to: member.id).flatMap(peers.level))
    }
  }

  /// What clients' changes of members are checked against.
  func observationForChanges(_ seen: MembershipObservation) -> MemberChanges.Observation {
    var check = ChangeCheck(
      table: view.known.table, listing: view.directory.listing(under: seen.appliedMembership, myself: myself),
      connected: seen.connected + [myself])
    check.caughtUp =
      seen.leader == myself
      ? upkeep.caughtUp : seen.leader.flatMap { peers.announcements[$0] }?.caughtUp ?? []
    check.unready = seen.unready
    check.isStrict = settings.configuration.checksReconfigurationStrictly
    var levels = [myself: settings.maxLevel]
    for link in seen.links { if let peer = link.peer { levels[peer] = peers.level(over: link) ?? .v1 } }
    return MemberChanges.Observation(
      check: check, members: members(seen), directory: view.directory, hasTable: !view.system.members.isEmpty,
      appliedMembership: seen.appliedMembership, levels: levels)
  }
}
