internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MachineMembership
internal import MachineService
internal import MachineState
internal import StoreConfiguration
internal import SwiftProtobuf

/// Carries out the steps of `MemberAdmission` until this master is a voter and in the settings.
struct StoreJoin {
  private let machine: Machine
  private let user: ServiceUser
  private var record: SetupRecord
  private var settings: ClusterSettings
  private var latest: (view: MembershipView, time: ContinuousClock.Instant)?
  private var admission: MemberAdmission
  private let start = ContinuousClock.now
  private var said: Set<String> = []

  init(_ machine: Machine, user: ServiceUser, record: SetupRecord, replacing replaced: String?) throws {
    self.machine = machine
    self.user = user
    self.record = record
    settings = try ClusterSettings.load(machine.layout)
    admission = MemberAdmission(own: machine.asMaster, memberID: record.memberID, replaced: replaced)
  }

  /// Has the store add this machine, and writes the files with which its member starts.
  ///
  /// A machine that has a member already asks nobody, because the store may have no quorum until that member runs.
  mutating func becomeMember() async throws {
    _ = try await run { $0.memberID == nil }
    guard try await !MachineUnit.isActive() else { return }
    try MasterFiles.write(settings.including(admission.own), for: machine, as: user)
  }

  /// Returns the membership with this master, or nil if its member has been removed and it must become one again.
  mutating func becomeVoter() async throws -> MembershipView? { try await run { $0.memberID != nil } }

  /// Returns the membership when the admission is done, and nil when the condition fails before that.
  private mutating func run(while condition: (MemberAdmission) -> Bool) async throws -> MembershipView? {
    var lastObservation = ContinuousClock.now
    while condition(admission) {
      var cause: String?
      do {
        let view = try await observe()
        let step = admission.nextStep(in: view)
        lastObservation = .now
        if let name = admission.replaced, !view.members.contains(where: { $0.name == name }) {
          say("The store has no member \(name) now")
        }
        if step == .done { return view }
        if case .refuse(let reason) = step { throw Refusal(reason: reason) }
        cause = try await carryOut(step)
      } catch let refusal as Refusal {
        throw CommandFailure(refusal.reason)
      } catch {
        cause = "\(error)"
      }
      guard let cause else { continue }
      let now = ContinuousClock.now
      guard now - start < MemberAdmission.timeToCatchUp * 2, now - lastObservation < .seconds(180) else {
        throw CommandFailure(
          "cannot join the store: \(cause). The masters need a quorum, and must reach each other on the ports 2379 "
            + "and 2380. See `journalctl -u tern`, and then run this command again.")
      }
      if now - start > .seconds(45) { say("Still trying: \(cause)") }
      try await Task.sleep(for: .milliseconds(500))
    }
    return nil
  }

  /// Those to send requests to.
  private var masters: [ClusterSettings.Master] { latest?.view.reachable ?? settings.masters }

  private mutating func observe() async throws -> MembershipView {
    let earlier = latest.take()
    var view = try await MembershipView.observe(from: machine, settings: settings, .store)
    if let earlier { view.continueTimes(of: earlier.view, after: .now - earlier.time) }
    (latest, settings) = ((view, .now), view.settings)
    guard view.isConfirmed else { throw CommandFailure("too few masters respond to this machine") }
    return view
  }

  private struct Refusal: Error {
    var reason: String
  }

  /// Returns what it waits for, or nil after a change.
  private mutating func carryOut(_ step: MemberAdmission.Step) async throws -> String? {
    switch step {
    case .addLearner:
      try await checkNameIsFree()
      let peer = Address(host: admission.own.address.text, port: MachineLayout.storePeerPort)
      let request = Etcdserverpb_MemberAddRequest.with {
        ($0.peerUrls, $0.isLearner) = ([MemberURL(peer, usesTLS: true).description], true)
      }
      let _: Etcdserverpb_MemberAddResponse = try await call(RPC.Cluster.memberAdd, request)
      say("Added \(admission.own.name) as a learner")
    case .take(let id): try note(memberID: id)
    case .discardData:
      say("This machine's member has been removed meanwhile, so it starts afresh")
      try await MachineUnit.disable()
      let directory = machine.layout.dataDirectory(ofMember: admission.own.name)
      try user.accessingFiles {
        if FileManager.default.fileExists(atPath: directory) {
          try FileManager.default.removeItem(atPath: directory)
        }
      }
      try note(memberID: nil)
    case .promote(let member):
      let _: Etcdserverpb_MemberPromoteResponse = try await call(
        RPC.Cluster.memberPromote, Etcdserverpb_MemberPromoteRequest.with { $0.id = member.id })
      say("Promoted \(member.label), which has caught up")
    case .remove(let member, let cause):
      if try await remove(member) { say("Removed \(member.label): \(cause)") }
    case .enter(let master):
      try await MasterMembership.changeMasters(through: masters, from: machine) {
        $0.contains { $0.name == master.name } ? $0 : $0 + [master]
      }
    case .forget(let name): try await MasterMembership.forget(name, through: masters, from: machine)
    case .retire(let name):
      try await MasterMembership.remove(name, from: machine)
      say("Removed the arbiter \(name). Run `tern reset` there")
    case .wait(let what):
      say("Waiting for \(what)")
      return "waiting for \(what)"
    case .refuse, .done: preconditionFailure("they end the loop")
    }
    return nil
  }

  /// A voter may be down because `tern reboot` or `tern upgrade` restarts it, so its removal waits for their lock.
  /// Returns false if the member is not to be removed any more after that wait.
  private mutating func remove(_ member: MembershipView.Member) async throws -> Bool {
    let (machine, holder) = (machine, "the join of \(admission.own.name)")
    return try await machine.withStore(on: masters) { store in
      guard !member.isLearner else {
        try await MasterMembership.removeMember(member.id, store)
        return true
      }
      return try await MaintenanceLock.holding(as: holder, in: store) { _ in
        let view = try await observe()
        guard case .remove(let due, _) = admission.nextStep(in: view), due.id == member.id else {
          return false
        }
        try await MasterMembership.removeMember(member.id, store)
        return true
      }
    }
  }

  /// The store knows only the masters' names. It takes a member also while no API server responds.
  private func checkNameIsFree() async throws(Refusal) {
    let own = admission.own
    let path = RequestText.path(.nodes, namespace: "", name: own.name)
    let found = try? await machine.withAPI(on: masters) { try await $0.raw("GET", path).json() }
    guard let node = found.map({ Node($0) }) else { return }
    guard node.isReady, !node.status.addresses.contains(where: { $0.address == own.address.text }) else {
      // An arbiter cannot delete its Node when it leaves, and a kubelet would keep that label and taint.
      if node.isArbiter, machine.isMaster { await machine.deleteNode(own.name, through: masters) }
      return
    }
    throw Refusal(
      reason:
        "the cluster has a ready node named \(own.name). Choose another name with --name, or delete that Node."
    )
  }

  private func call<Response: Message>(_ rpc: RPC, _ request: some Message) async throws -> Response {
    try await machine.withStore(on: masters) { try await $0.unary(rpc, request, kind: .write) }
  }

  private mutating func note(memberID: UInt64?) throws {
    record.memberID = memberID
    try record.write(to: machine.layout)
    admission.memberID = memberID
  }

  private mutating func say(_ line: String) {
    if said.insert(line).inserted { StandardError.print("  " + line) }
  }
}

extension ClusterSettings {
  /// The settings from which a joining master makes its files. It is last, and so never the founding member.
  func including(_ master: Master) -> ClusterSettings {
    var settings = self
    settings.masters = masters.filter { $0.name != master.name && $0.address != master.address } + [master]
    settings.endDrain(of: master.name)
    return settings
  }
}
