internal import Host
package import MachineState

/// Keeps a clone out of service, and a master that has found that its cluster goes on without it.
///
/// The file has that cluster's `ClusterSettings`. It lasts until a reset or a recovery, so the master stays out also
/// while it cannot reach the others.
package enum Exclusion {
  /// Each is also the timeout of its probes. The first finds a successor soon. The second finds a slow one, and
  /// looks for `Rehearsals` while no master is missing.
  ///
  /// Any survey that finds a recovery in a master's name gives that master 60 s more to refute it
  /// (`MasterSurvey.originalTimeout`), so a silent one delays the verdict by that much.
  private static let intervals: [Duration] = [.seconds(5), .seconds(60)]
  /// A master that is down delays the start of the others by about this much, or by those 60 s as well.
  private static let startTimeout = Duration.seconds(2)

  private static func file(_ layout: MachineLayout) -> String { layout.nodeDirectory + "/exclusion.json" }

  package static func read(_ layout: MachineLayout) -> ClusterSettings? {
    try? ClusterSettings.parse(SmallFile.read(file(layout), limit: 1 << 20))
  }

  package static func remove(_ layout: MachineLayout) throws {
    try DurableFile.remove(file(layout))
    try DurableFile.syncDirectory(of: file(layout))
  }

  /// Throws if this machine must start no role, with a status after which systemd does not restart it.
  package static func checkStart(of machine: Machine) async throws {
    if try RecoveryRecord.read(machine.layout)?.isRestored == false {
      throw CommandFailure("`tern recover` was interrupted. Run it again.", status: .configuration)
    }
    let membership = await state(of: machine, timeout: startTimeout)
    record(membership, on: machine)
    guard let problem = membership.problem else { return }
    throw CommandFailure(
      "\(problem). \(membership.remedy(asArbiter: machine.isArbiter))", status: .configuration)
  }

  /// Calls `stop` when this machine must stop its roles.
  package static func watch(_ machine: Machine, stop: @Sendable () -> Void) async {
    await withTaskGroup(of: MembershipState.self) { group in
      for interval in intervals.prefix(machine.hasMember ? 2 : 1) {
        group.addTask {
          var membership = MembershipState.member
          // The slow survey stays independent of any old connection.
          let isSlow = interval == intervals.last
          let clients = isSlow ? nil : ProbeClients()
          while membership == .member, (try? await Task.sleep(for: interval)) != nil {
            let found = await observe(machine, timeout: interval, seeksRehearsals: isSlow, clients: clients)
            // On a full disk, a later survey finds them again.
            try? Rehearsals.record(found.rehearsals, machine.layout)
            // A probe that was cancelled looks like one of a silent master.
            if !Task.isCancelled { membership = found.membership }
          }
          await clients?.close()
          return membership
        }
      }
      guard let membership = await group.next(), membership != .member else { return }
      group.cancelAll()
      record(membership, on: machine)
      stop()
    }
  }

  /// Call it when the roles have stopped. Until then the kubelet of an excluded master still has a valid certificate,
  /// and registers its Node again if the cluster has deleted it.
  package static func deleteOwnNode(of machine: Machine, through masters: [ClusterSettings.Master]) async {
    guard ownsNode(machine, among: masters) else { return }
    await machine.deleteNode(
      machine.configuration.name, ifAt: machine.configuration.address, through: masters)
  }

  /// False if a replacement may have this machine's name and address by now.
  package static func ownsNode(_ machine: Machine, among masters: [ClusterSettings.Master]) -> Bool {
    machine.hasAddress && !machine.isOnOtherHardware
      && !masters.contains { $0.name == machine.configuration.name }
  }

  private static func record(_ membership: MembershipState, on machine: Machine) {
    switch membership {
    case .superseded(let others), .removed(let others):
      // If the disk is full, the next start finds the exclusion again.
      try? SmallFile.replace(file(machine.layout), with: others.encoded(), mode: 0o600)
    case .clone: try? machine.recordClone(true)
    case .member: if machine.hasAddress { try? machine.recordClone(false) }
    }
  }

  /// Changes nothing. In doubt, the machine is a member.
  package static func state(of machine: Machine, timeout: Duration = .seconds(2)) async
    -> MembershipState
  {
    await observe(machine, timeout: timeout, seeksRehearsals: false).membership
  }

  private static func observe(
    _ machine: Machine, timeout: Duration, seeksRehearsals: Bool, clients: ProbeClients? = nil
  ) async
    -> (membership: MembershipState, rehearsals: Set<Int>)
  {
    guard machine.hasMember else { return (await machine.isClone() ? .clone : .member, []) }
    let layout = machine.layout
    guard let settings = try? ServiceUser.find().accessingFiles({ try ClusterSettings.load(layout) }) else {
      return (.member, [])
    }
    var survey = MasterSurvey(own: machine.asMaster, settings: settings, probes: [])
    survey.exclusion = read(layout)
    guard survey.exclusion == nil else { return (survey.membership, []) }
    let taken = try? await MasterSurvey.take(
      machine, settings: settings, checksQuorum: false,
      seeksRehearsals: seeksRehearsals && settings.masters.count > 1, timeout: timeout,
      searchTimeout: timeout,
      clients: clients
    )
    return (taken?.membership ?? .member, taken?.rehearsals ?? [])
  }
}
