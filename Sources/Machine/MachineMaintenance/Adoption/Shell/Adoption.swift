internal import EtcdAPI
internal import EtcdClient
internal import Glibc
internal import Host
package import KubeObject
package import Logging
internal import MachineCertificates
internal import MachineMembership
internal import MachineService
internal import MachineState
internal import MachineUpgrade
internal import NodeSupervisor
internal import Programs

/// `tern adopt`: hands a machine over from its separate units to tern.service.
///
/// Invariant: machine.yaml is written after all other files, and before any unit stops. So a run that finds it has
/// only the units left to do, and one that does not finds them running. No file that the units read is removed.
package struct Adoption {
  /// The property names are the keys of `--output json`.
  package struct Report: Encodable, Sendable {
    var name: String
    var kind: String
    /// The text of machine.yaml.
    var configuration: String
    var replacedUnits: [String]
    var notes: [String]
    /// The commands that undo the adoption. Nil if the machine never had separate units.
    var goBack: String?
    var dryRun: Bool

    package var text: String {
      let units = replacedUnits.joined(separator: ", ")
      guard !dryRun else {
        let action = replacedUnits.isEmpty ? "" : ", in place of \(units)"
        return (["\(name) would run tern.service\(action), with this machine.yaml:", configuration] + notes)
          .joined(separator: "\n")
      }
      return (["\(name) runs tern.service as a \(kind)."] + notes).joined(separator: "\n") + wayBack
    }

    var wayBack: String { goBack.map { "\nTo go back: \($0)" } ?? "" }
  }

  /// Begins the first line of machine.yaml, where the owner and a later run find it.
  private static let goBackComment = "# To go back to separate units: "

  package var floatingAddress: IPAddress?
  package var isDryRun = false
  /// For the machine to come back.
  package var timeout = Duration.seconds(300)
  private let layout = MachineLayout()
  private let logger: Logger

  package init(logger: Logger) { self.logger = logger }

  package func run() async throws -> Report {
    guard geteuid() == 0 else { throw CommandFailure("`tern adopt` needs root. Use sudo.", status: .usage) }
    if let configuration = try MachineConfiguration.load(layout) {
      let machine = Machine(layout: layout, configuration: configuration, logger: logger)
      let settings =
        machine.isMaster ? try ServiceUser.find().accessingFiles { try ClusterSettings.load(layout) } : nil
      if let floatingAddress, floatingAddress != settings?.floatingAddress {
        throw CommandFailure("\(layout.configurationFile) exists, so it is too late for --address.")
      }
      return try await carryOut(nil, on: machine, settings: settings)
    }
    StandardError.print("reading the units' configuration")
    let units: SeparateUnits
    do { units = try await UnitObserver(layout: layout).observe() } catch let status as APIStatus {
      throw AdoptionPlan.refusal(["its Node cannot be read: \(status.message)"])
    }
    var plan = try AdoptionPlan(units, stored: nil, floatingAddress: floatingAddress)
    if let masters = plan.settings?.masters {
      let machine = Machine(layout: layout, configuration: plan.configuration, logger: logger)
      let stored = try await storedSettings(machine, masters: masters)
      plan = try AdoptionPlan(units, stored: stored, floatingAddress: floatingAddress)
      var node = NodePlan()
      node.runtimeEndpoint = plan.configuration.runtimeEndpoint
      let missing = units.joined == nil ? await NodeRequirements.examine(for: node).problems : []
      guard missing.isEmpty else {
        throw AdoptionPlan.refusal(missing.map { "a master is also a node, but \($0)" })
      }
    }
    let machine = Machine(layout: layout, configuration: plan.configuration, logger: logger)
    return try await carryOut(plan, on: machine, settings: plan.settings)
  }

  private func storedSettings(_ machine: Machine, masters: [ClusterSettings.Master]) async throws
    -> ClusterSettings?
  {
    let (members, stored): ([String], ClusterSettings?)
    do {
      (members, stored) = try await machine.withStore(on: masters) {
        (try await $0.memberList().members.map(\.name).sorted(), try await SettingsStore($0).read())
      }
    } catch {
      throw AdoptionPlan.refusal([
        "the store cannot be read with \(layout.storeCertificates)/client.crt: \(error)"
      ])
    }
    guard members == masters.map(\.name).sorted() else {
      throw AdoptionPlan.refusal([
        "\(SeparateUnits.configurationFile(layout)) must list the members \(members)"
      ])
    }
    return stored
  }

  /// `plan` is nil if an earlier run has written the files.
  private func carryOut(_ plan: AdoptionPlan?, on machine: Machine, settings: ClusterSettings?) async throws
    -> Report
  {
    let name = machine.configuration.name
    let roles = machine.isMaster ? Role.stopOrder : [.node]
    var running: [String] = []
    for unit in roles.map({ $0.unit(member: name) }) where await UnitObserver.isActive(unit) {
      running.append(unit)
    }
    let report = Report(
      name: name, kind: machine.configuration.kind.rawValue,
      configuration: String(decoding: try machine.configuration.encoded(), as: UTF8.self),
      replacedUnits: running,
      notes: plan?.notes ?? [],
      goBack: plan == nil ? try recordedGoBack() : goBack(to: running),
      dryRun: isDryRun)
    let observer = UpgradeObserver(machine: machine, masters: settings?.masters ?? [])
    func replace() async throws {
      if let plan { try await write(plan, for: machine, goBack: goBack(to: running)) }
      do { try await replaceUnits(of: roles, on: machine, settings: settings, observer: observer) } catch {
        throw CommandFailure(
          "\(error).\nSee `journalctl -u tern`. To go on, run `tern adopt` again.\(report.wayBack)")
      }
    }
    // Once its member has stopped, the store may need this master back before it can lock anything.
    guard let settings, running.contains(Role.master.unit(member: name)) else {
      if !isDryRun { try await replace() }
      return report
    }
    guard !isDryRun else {
      try await checkOthers(settings, from: machine)
      return report
    }
    try await machine.withStore(on: settings.masters) { store in
      try await MaintenanceLock.holding(as: "`tern adopt` on \(name)", in: store) { _ in
        try await checkOthers(settings, from: machine)
        try await replace()
      }
    }
    return report
  }

  private func goBack(to units: [String]) -> String {
    "systemctl disable --now tern && rm \(layout.configurationFile) && systemctl enable --now "
      + units.reversed().joined(separator: " ")
  }

  private func recordedGoBack() throws -> String? {
    let line = try SmallFile.readText(layout.configurationFile).prefix { !$0.isNewline }
    return line.hasPrefix(Self.goBackComment) ? String(line.dropFirst(Self.goBackComment.count)) : nil
  }

  private func checkOthers(_ settings: ClusterSettings, from machine: Machine) async throws {
    StandardError.print("checking the other masters")
    let name = machine.configuration.name
    let view = try await MembershipView.observe(from: machine, settings: settings)
    for master in settings.masters where master.name != name {
      guard let problem = view.problem(of: master.name) else { continue }
      throw CommandFailure("\(name) cannot restart until \(master.name) works again: \(problem)")
    }
    if !view.mayStop(name) {
      StandardError.print("warning: with fewer than three masters, the API pauses while this one restarts.")
    }
  }

  private func write(_ plan: AdoptionPlan, for machine: Machine, goBack: String) async throws {
    StandardError.print("writing \(layout.configurationFile)")
    if let settings = plan.settings {
      let user = try ServiceUser.find()
      // This comes first, because it fails on a master that lacks a key.
      for warning in try MachineCertificates.ensure(machine, settings: settings, as: user) {
        StandardError.print("warning: \(warning)")
      }
      let stored = try await machine.withStore(on: settings.masters) {
        try await SettingsStore($0).update { $0 ?? settings }
      }
      guard stored == settings else {
        throw CommandFailure(
          "another master has just changed the cluster's settings. Run `tern adopt` again.")
      }
      if !plan.storeAdditions.isEmpty {
        try SmallFile.replace(layout.storeAdditionsFile, with: Array(plan.storeAdditions.utf8))
      }
      try user.accessingFiles {
        guard try SmallFile.readIfPresent(layout.encryptionFile) == nil else { return }
        try SmallFile.replace(layout.encryptionFile, with: Array(AdoptionPlan.noEncryption.utf8), mode: 0o600)
      }
      try MasterFiles.write(settings, for: machine, as: user)
    }
    let comment = Array((Self.goBackComment + goBack + "\n").utf8)
    try SmallFile.replace(layout.configurationFile, with: comment + machine.configuration.encoded())
  }

  private func replaceUnits(
    of roles: [Role], on machine: Machine, settings: ClusterSettings?, observer: UpgradeObserver
  ) async throws {
    let (name, systemctl) = (machine.configuration.name, Program("systemctl"))
    for role in roles {
      let unit = role.unit(member: name)
      let isActive = await UnitObserver.isActive(unit)
      let isEnabled = (try? await systemctl.run(["is-enabled", "--quiet", unit])) != nil
      guard isActive || isEnabled else { continue }
      StandardError.print("stopping \(unit)")
      if role == .apiserver { await ConnectionHold.begin() }
      try await systemctl.run(["disable", "--now", unit], timeout: MachineUnit.stopTimeout)
    }
    StandardError.print("starting \(MachineLayout.unit)")
    try await MachineUnit.enable()
    if let own = settings?.masters.first(where: { $0.name == name }) {
      let deadline = ContinuousClock.now + min(timeout, .seconds(60))
      while try await MemberProbe.take(own, from: machine).health.problem != nil,
        ContinuousClock.now < deadline
      {
        try await Task.sleep(for: .milliseconds(250))
      }
      await ConnectionHold.end()
    }
    try await observer.waitForOwnStart(timeout: timeout)
  }
}
