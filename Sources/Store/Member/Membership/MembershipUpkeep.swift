internal import Keyspace
internal import Logging
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

/// Keeps the feature level, the member table, its copy on disk and Raft's membership consistent.
///
/// Invariant: `reconcile` proposes nothing before the applied state includes an entry of its own term, and with
/// it all changes of earlier leaders.
struct MembershipUpkeep {
  typealias Output = ClusterMembership.Output

  /// Lets the response to a member's own removal leave before the member stops.
  static let removalGrace = TimeAmount.milliseconds(500)

  private let settings: MemberSettings
  private var housekeeping = Housekeeping()
  private var reconciler: MembershipReconciler
  private var appliedTerm: Term
  private var membershipIndex: LogIndex?
  private var priorities: [MemberID: Int]?
  /// What the file `members` holds.
  private var saved: TableCopy?
  private(set) var isRemoved = false

  /// `cached` is the file `members`. The list of a restore stays there until a member table replaces it.
  init(_ settings: MemberSettings, appliedTerm: Term, cached: TableCopy?) {
    self.settings = settings
    self.appliedTerm = appliedTerm
    reconciler = MembershipReconciler(protectsQuorum: settings.configuration.checksReconfigurationStrictly)
    saved = cached?.isFromRestore == true ? nil : cached
  }

  /// The learners that may be promoted, if this member leads.
  var caughtUp: [MemberID] { reconciler.caughtUp }

  mutating func demote() { reconciler.demote() }

  /// Returns whether either has changed.
  mutating func applied(term: Term, membershipIndex index: LogIndex) -> Bool {
    defer { (appliedTerm, membershipIndex) = (term, index) }
    return term != appliedTerm || index != membershipIndex
  }

  /// Returns what follows from the known member table for this member itself.
  mutating func followTable(_ view: MemberView, myself: MemberID, isBlank: Bool, at now: MonotonicTime)
    -> [Output]
  {
    var outputs: [Output] = []
    let (known, wanted) = (view.known, view.directory.priorities)
    let last = saved ?? TableCopy(clusterID: known.clusterID)
    if known.table != last.table || known.clusterID != last.clusterID {
      saved = known
      outputs.append(.saveTable(known))
    }
    if exchange(&priorities, with: wanted) != wanted { outputs.append(.setPriorities(wanted)) }
    if reconciler.noteLeaving(known.table.leaving, at: now).contains(where: { $0.holds(myself) }) {
      outputs.append(.leave)
    }
    if known.table.wasRemoved(myself.rawValue), !isBlank, !exchange(&isRemoved, with: true) {
      outputs.append(.exit(after: Self.removalGrace))
    }
    return outputs
  }

  /// Returns the next steps of any reconfiguration. `own` is this member's announcement.
  mutating func reconcile(
    _ view: MemberView, _ state: IdentityState, own: Announcement, _ peers: KnownPeers,
    _ seen: MembershipObservation
  ) -> [Output] {
    var outputs: [Output] = []
    let myself = state.data.memberID
    if let status = seen.raft?.status, status.leader != nil, status.term == appliedTerm,
      settings.speaksVersion4
    {
      if status.role == .leader, let command = nextLevelCommand(view, state, own: own, peers, seen) {
        outputs += propose(command, view, seen)
      }
      if seen.appliedMembership.contains(myself),
        let change = housekeeping.publication(
          of: settings.member, as: myself, in: view.system.members,
          includesPeerURLs: !settings.configuration.isOnlyInitial)
      {
        outputs += propose(.members(change), view, seen)
      }
    }
    return outputs + changeMembership(view, myself: myself, seen)
  }

  /// Returns nothing without a leader, or if the same command may still be on its way.
  mutating func propose(_ command: Command, _ view: MemberView, _ seen: MembershipObservation) -> [Output] {
    guard seen.leader != nil, command.requiredLevel <= view.system.level,
      housekeeping.mayPropose(command, at: seen.now)
    else { return [] }
    return [.propose(command)]
  }

  func levelWarnings(_ view: MemberView, myself: MemberID, _ seen: MembershipObservation) -> [Output] {
    guard seen.leader == myself, view.system.level < settings.maxLevel, !view.system.isDowngrading else {
      return []
    }
    return seen.appliedMembership.all.filter { $0 != myself && seen.link(to: $0) == nil }.map {
      .log(
        .warning(
          """
          the cluster keeps the old formats while a member is down. Start it with this release, or remove it with \
          `tern member remove` while cluster.conf still lists it
          """, metadata: ["peer": "\(view.directory.name(of: $0))"]))
    }
  }

  /// A leader first raises the level, and then proposes the first member table.
  private func nextLevelCommand(
    _ view: MemberView, _ state: IdentityState, own: Announcement, _ peers: KnownPeers,
    _ seen: MembershipObservation
  ) -> Command? {
    guard let membership = seen.raft?.membership, view.system.members.isEmpty else { return nil }
    guard view.system.level == .v1 else {
      return Housekeeping.bootstrap(view.directory, membership, state.data).map { .members($0) }
    }
    // Only a member that may run the previous release is worth waiting for.
    let myself = state.data.memberID
    let awaited = membership.all.filter {
      !state.mayStartIncomplete || $0 == myself || seen.link(to: $0) != nil
    }
    let announcements = awaited.map { id in
      id == myself ? own : seen.link(to: id)?.speaksVersion4 == true ? peers.announcements[id] : nil
    }
    return Housekeeping.mayRaiseLevel(.v1, downgradeIndex: view.downgradeIndex, announcements: announcements)
      ? .setLevel(.latest) : nil
  }

  private mutating func changeMembership(_ view: MemberView, myself: MemberID, _ seen: MembershipObservation)
    -> [Output]
  {
    guard let raft = seen.raft, raft.status.role == .leader else {
      reconciler.demote()
      return []
    }
    let observation = MembershipReconciler.Observation(
      myself: myself, connected: seen.connected, unready: seen.unready, table: view.system.members,
      appliedMembership: seen.appliedMembership, appliedTerm: appliedTerm,
      electionTimeout: settings.electionTimeout(of: raft.summary))
    guard case .unsettled(let next) = reconciler.reconcile(raft, observation, at: seen.now) else { return [] }
    let again = Output.advanceAgain(after: MembershipReconciler.interval)
    switch next {
    case nil: return [again]
    case .forget(let id): return [again] + propose(.members(.forget(id: id)), view, seen)
    case .change(let change, let reason, let subject):
      let metadata: Logger.Metadata = ["peer": "\(view.directory.name(of: subject))", "id": "\(subject)"]
      return [again, .changeMembership(change, .notice("\(reason.rawValue)", metadata: metadata))]
    }
  }
}
