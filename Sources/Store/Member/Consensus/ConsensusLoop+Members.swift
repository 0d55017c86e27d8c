internal import Bytes
internal import Keyspace
internal import Logging
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreAuthorization
internal import StoreConfiguration
internal import Synchronization

/// Follows the member table: with links, in the published status and, on the leader, in Raft's membership.
extension ConsensusLoop {
  private static let tickInterval = TimeAmount.seconds(1)
  /// An unchanged announcement is repeated, so that nothing depends on the delivery of one frame.
  private static let ticksPerAnnouncement = 5
  private static let ticksPerWarning = 60
  /// Lets the response to a member's own removal leave before the member stops.
  private static let removalGrace = TimeAmount.milliseconds(500)

  var appliedMembership: Membership { parts.applier.appliedMembership.withLock { $0.membership } }

  /// To be called after each applied batch or snapshot. `system` is nil if it has not changed.
  func followApplied(system: SystemState?) {
    let (before, downgradeIndex) = (view.system, view.downgradeIndex)
    var hasChanged = view.applied(appliedIndex, system: system)
    if peers.guests.contains(where: { $0.tableIndex <= view.index }) { hasChanged = true }
    if let system, system.level != before.level {
      logger.notice("feature level changed", metadata: ["level": "\(system.level.rawValue)"])
    }
    // The end of a downgrade restores the marker for the next one.
    if view.downgradeIndex != downgradeIndex { writeDowngradeMarker() }
    let membershipIndex = parts.applier.appliedMembership.withLock { $0.index }
    if hasChanged || membershipIndex != reconfiguration.publishedMembership { viewChanged() }
  }

  /// To be called before the applier is given entries, or with nil a snapshot. They may end one downgrade and begin
  /// the next, and a crash after their checkpoint must not find the marker still missing.
  func restoreDowngradeMarker(before entries: [Entry]?) {
    guard view.hasRunPreviousRelease else { return }
    let mayEndDowngrade = entries?.contains {
      $0.kind == .command
        && CommandHeader($0.payload.array, from: CommandEnvelope.headerLength).newLevel == .latest
    }
    if mayEndDowngrade ?? true { writeDowngradeMarker() }
  }

  private func writeDowngradeMarker() {
    save { [folder = parts.snapshotFolder] in try DowngradeMarker.write(in: folder) }
  }

  func viewChanged() {
    guard !hasStopped else { return }
    let (known, index) = (view.known, view.index)
    if reconfiguration.beginSaving(known) {
      save { [directory = parts.dataDirectory] in try known.save(in: directory) }
    }
    peers.guests.removeAll { $0.tableIndex <= index }
    updateLinks()
    core?.raft.setPriorities(view.directory.priorities)
    publishMembers()
    let leaving = reconciler.noteLeaving(known.table.leaving, at: now)
    if leaving.contains(where: { $0.holds(myself) }) { parts.onLeaving() }
    reconcile()
    settleWaiters()
    if known.table.wasRemoved(myself.rawValue), !isBlank, !reconfiguration.isRemoved {
      reconfiguration.isRemoved = true
      let removal = RemovedMember(name: parts.member.name, id: myself)
      eventLoop.scheduleTask(in: Self.removalGrace) { [weak self] in
        if self?.hasStopped == false { self?.parts.onFatal(removal) }
      }
    }
  }

  /// Writes a file that the member can do without, on the apply thread, so that no heartbeat waits for the disk.
  private func save(_ write: @escaping @Sendable () throws -> Void) {
    parts.applier.submit(
      .run { [logger] in
        do {
          try write()
        } catch {
          logger.warning("failed to save membership state", metadata: ["error": "\(error)"])
        }
      })
  }

  func publishMembers() {
    reconfiguration.publishedMembership = parts.applier.appliedMembership.withLock { $0.index }
    let members = listedMembers
    published.withLock { $0.members = members }
  }

  var listedMembers: [MemberStatus.Peer] {
    view.directory.listing(under: appliedMembership, myself: myself).map { member in
      MemberStatus.Peer(
        id: member.id, name: member.record.name, peerURLs: member.record.peerURLs,
        clientURLs: member.record.clientURLs, isLearner: member.isLearner,
        isConnected: member.id == myself || link(to: member.id) != nil,
        level: member.id == myself ? parts.maxLevel : peers.level(of: member.id))
    }
  }

  /// Schedules the periodic tick, which retries lost proposals and announcements.
  func scheduleTick() {
    guard !hasStopped else { return }
    reconfiguration.tickTimer = eventLoop.scheduleTask(in: Self.tickInterval) {
      self.reconfiguration.ticks += 1
      self.tickAdmission()
      if self.reconfiguration.ticks.isMultiple(of: Self.ticksPerAnnouncement) { self.peers.announced = nil }
      if self.reconfiguration.ticks.isMultiple(of: Self.ticksPerWarning) { self.warnIfLevelIsHeld() }
      self.reconcile()
      self.endTurn()
      self.scheduleTick()
    }
  }

  /// Takes the next steps of any reconfiguration. Call it whenever one may have become possible.
  func reconcile() {
    if let raft = core?.raft.status, raft.leader != nil, speaksVersion4 {
      // The applied state includes all earlier leaders' changes once it includes an entry of this term.
      if raft.role == .leader, raft.term == appliedTerm { advanceLevel() }
      if raft.term == parts.keyspace.position.appliedTerm, appliedMembership.contains(myself),
        let change = reconfiguration.housekeeping.publication(
          of: parts.member, as: myself, in: view.system.members,
          includesPeerURLs: !parts.configuration.isOnlyInitial)
      {
        proposeHousekeeping(.members(change))
      }
    }
    advanceMembership()
    announce()
  }

  func proposeHousekeeping(_ command: Command) {
    guard let raft = core?.raft.status, raft.leader != nil, command.requiredLevel <= view.system.level,
      reconfiguration.housekeeping.mayPropose(command, at: now)
    else { return }
    if raft.role == .leader { proposeOwn(command) } else { proposeAsSystem(command) }
  }

  private func advanceLevel() {
    guard let membership = core?.raft.membership, view.system.members.isEmpty else { return }
    if view.system.level > .v1 {
      if let change = Housekeeping.bootstrap(view.directory, membership, identity) {
        proposeHousekeeping(.members(change))
      }
      return
    }
    // Only a member that may run the previous release is worth waiting for.
    let awaited = membership.all.filter {
      !identityState.mayStartIncomplete || $0 == myself || link(to: $0) != nil
    }
    let announcements = awaited.map { id in
      id == myself ? announcement : link(to: id)?.speaksVersion4 == true ? peers.announcements[id] : nil
    }
    if Housekeeping.mayRaiseLevel(
      view.system.level, downgradeIndex: view.downgradeIndex, announcements: announcements)
    {
      proposeHousekeeping(.setLevel(.latest))
    }
  }

  private func warnIfLevelIsHeld() {
    guard status.role == .leader, view.system.level < parts.maxLevel, !view.system.isDowngrading else {
      return
    }
    for id in appliedMembership.all where id != myself && link(to: id) == nil {
      logger.warning(
        """
        the cluster keeps the old formats while a member is down. Start it with this release, or remove it with \
        `tern member remove` while cluster.conf still lists it
        """, metadata: ["peer": "\(name(of: id))"])
    }
  }

  private func advanceMembership() {
    guard let core, core.status.role == .leader else { return reconciler.demote() }
    let seen = MembershipReconciler.Observation(
      myself: myself, connected: peers.links.compactMap(\.peer), unready: unreadyMembers,
      table: view.system.members,
      appliedMembership: appliedMembership, appliedTerm: appliedTerm, electionTimeout: electionTimeout)
    guard case .unsettled(let next) = reconciler.reconcile(core.raft, seen, at: now) else { return }
    if reconfiguration.planTimer == nil {
      reconfiguration.planTimer = eventLoop.scheduleTask(in: MembershipReconciler.interval) {
        self.reconfiguration.planTimer = nil
        self.reconcile()
        self.endTurn()
      }
    }
    switch next {
    case nil: break
    case .forget(let id): proposeHousekeeping(.members(.forget(id: id)))
    case .change(let change, let reason, let subject):
      let before = core.raft.membership
      step(.changeMembership(change, id: newRequestID()))
      guard core.raft.membership != before else { return }
      logger.notice("\(reason.rawValue)", metadata: ["peer": "\(name(of: subject))", "id": "\(subject)"])
    }
  }
}

extension ConsensusLoop: MonitoredMember {
  var monitoredStatus: MemberStatus { published.withLock { $0 } }

  func broadcast(report: [UInt8]) {
    peers.broadcast(.report(report))
    peers.flush()
  }

  func proposeAsSystem(_ command: Command) {
    guard command.requiredLevel <= view.system.level else { return }
    propose(command, by: .system, until: eventLoop.now + .seconds(2)) { _ in }
  }

  func fence(_ cause: Divergence) {
    parts.onFatal(cause)
  }
}
