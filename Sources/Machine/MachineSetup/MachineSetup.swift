internal import Glibc
internal import Host
internal import HostNetworking
package import KubeClient
package import KubeObject
package import Logging
internal import MachineBackup
internal import MachineCertificates
internal import MachineIdentity
package import MachineState
internal import PKI

/// `tern init` and `tern join`: observes the machine, plans the missing steps, and carries them out.
package struct MachineSetup: Sendable {
  /// What the command of `tern token create` carries.
  package struct Invitation: Sendable {
    /// Never empty.
    var servers: [ServerAddress]
    var pins: [String]
    var tokens: [String]

    package init(servers: [ServerAddress], pins: [String], tokens: [String]) {
      self.servers = servers
      self.pins = pins
      self.tokens = tokens
    }
  }

  package enum Goal: Sendable {
    case create(SettingsChoice)
    case restore(SettingsChoice, file: String, passphrase: String?, isTrial: Bool)
    case joinMaster(Invitation, replacing: String?)
    /// The invitation has the arbiter's token, and then a node's.
    case joinArbiter(Invitation, replacing: String?)
    case joinNode(Invitation)
  }

  /// These four default to what the machine's configuration has, if it has one.
  package var name: String?
  package var address: IPAddress?
  package var secondaryAddress: IPAddress?
  package var runtimeEndpoint: String?
  package var labelsAndTaints = LabelsAndTaints()
  package var externalAddresses: [IPAddress]?
  package var cloud = CloudInstance()
  package var isDryRun = false
  private let layout: MachineLayout
  private let logger: Logger

  package init(layout: MachineLayout = MachineLayout(), logger: Logger) {
    self.layout = layout
    self.logger = logger
  }

  /// Calls `show` before the setup counts as finished, so that an interruption cannot lose the join commands.
  package func run(_ goal: Goal, show: (SetupReport) throws -> Void) async throws {
    guard geteuid() == 0 else { throw CommandFailure("this command needs root. Use sudo.", status: .usage) }
    let lock = isDryRun ? nil : try Self.lock(layout)
    defer { withExtendedLifetime(lock) {} }
    let found = try SetupFacts(reading: layout)
    let (plan, backup) = try plan(goal, found)
    let steps = try plan.steps(from: found)
    let resumed = found.record.flatMap { $0.operation == plan.operation ? $0 : nil }
    var record = resumed ?? SetupRecord(operation: plan.operation, claim: SecureRandom.bytes(32))
    record.backupTime = plan.backupTime
    if found.traces.isEmpty { record.memberID = nil }
    var runner = try SetupRunner(
      Machine(layout: layout, configuration: plan.configuration, logger: logger), goal: goal, record: record,
      settings: plan.settings ?? (found.traces.isEmpty ? nil : found.settings), backup: backup,
      report: SetupReport(
        name: plan.configuration.name, address: plan.configuration.address.text,
        kind: plan.configuration.kind.rawValue, isDryRun: isDryRun, steps: steps.compactMap(\.progress)))
    for step in steps where !isDryRun || step == .checkMachine {
      if let progress = step.progress { StandardError.print(progress) }
      try await runner.carryOut(step)
    }
    try show(runner.report)
    guard !isDryRun else { return }
    try DurableFile.remove(layout.setupFile)
    try DurableFile.syncDirectory(of: layout.setupFile)
  }

  static func lock(_ layout: MachineLayout) throws -> DirectoryLock {
    do { return try DirectoryLock(layout.setupLockDirectory) } catch {
      // A `where` clause crashes Swift 6.2.3 here.
      guard error.status == .busy else { throw error }
      throw CommandFailure(
        "another `tern init`, `join`, `move` or `reset` is running on this machine", status: .busy)
    }
  }

  private func plan(_ goal: Goal, _ found: SetupFacts) throws -> (SetupPlan, ClusterBackup?) {
    func joining(
      _ operation: SetupRecord.Operation, _ kind: MachineConfiguration.Kind, _ invitation: Invitation
    )
      throws -> SetupPlan
    {
      let configuration = try configuration(kind, found, toward: invitation.servers.map(\.host))
      return SetupPlan(operation: operation, configuration: configuration, pins: invitation.pins)
    }
    switch goal {
    case .joinMaster(let invitation, _): return (try joining(.joinMaster, .master, invitation), nil)
    case .joinArbiter(let invitation, _): return (try joining(.joinArbiter, .arbiter, invitation), nil)
    case .joinNode(let invitation): return (try joining(.joinNode, .node, invitation), nil)
    case .create(let choice):
      // Members' IDs follow from the name, so no two clusters may share it.
      let name = "tern-" + String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16)
      let begun = found.record?.operation == .create ? found.settings : nil
      return (
        try founding(.create, choice, on: begun ?? ClusterSettings(name: name, masters: []), found), nil
      )
    case .restore(let choice, let file, let passphrase, let isTrial):
      var backup = try ClusterBackup(file: file, passphrase: passphrase)
      backup.isTrial = isTrial
      if isTrial, let address = choice.floatingAddress, backup.settings.uses(address) {
        throw CommandFailure(
          "\(address.text) is the original's address, for its API, a master or its load balancer pool. "
            + "Choose another, or leave --address out.", status: .usage)
      }
      var plan = try founding(.restore, choice, on: backup.initialSettings, found)
      guard plan.settings?.podNetworks == backup.settings.podNetworks,
        plan.settings?.serviceNetworks == backup.settings.serviceNetworks,
        plan.settings?.networkMode == backup.settings.networkMode
      else {
        throw CommandFailure(
          "a restored cluster keeps its networks. Leave --pod-network, --service-network and --network-mode out.",
          status: .usage)
      }
      if found.configuration == nil {
        plan.configuration.arguments = backup.arguments
        // The backup's public address belongs to the machine that made it.
        ExternalAddresses.set(externalAddresses ?? [], in: &plan.configuration)
        // A trial runs no cloud's manager, and a cloud's manager sets the Node's addresses itself.
        CloudInstance.remove(from: &plan.configuration, keepingProvider: !isTrial && externalAddresses == nil)
        cloud.apply(to: &plan.configuration)
      }
      labelsAndTaints.apply(to: &plan.configuration)
      plan.backupTime = backup.time.text
      return (plan, backup)
    }
  }

  private func founding(
    _ operation: SetupRecord.Operation, _ choice: SettingsChoice, on base: ClusterSettings,
    _ found: SetupFacts
  ) throws -> SetupPlan {
    var choice = choice
    choice.hasExternalCloudProvider = cloud.isExternal
    let floating = choice.floatingAddress ?? base.floatingAddress
    let configuration = try configuration(.master, found, toward: floating.map { [$0.text] } ?? [])
    let settings = try choice.applied(
      to: base, master: ClusterSettings.Master(name: configuration.name, address: configuration.address))
    try MachineCertificates.check(lifetime: settings.certificateLifetime)
    return SetupPlan(operation: operation, configuration: configuration, settings: settings)
  }

  private func configuration(
    _ kind: MachineConfiguration.Kind, _ found: SetupFacts, toward hosts: [String]
  ) throws -> MachineConfiguration {
    let stored = found.configuration.flatMap { $0.kind == kind ? $0 : nil }
    let name = name ?? stored?.name ?? MachineIdentity.hostName.lowercased()
    if let problem = MachineName.problem(of: name) {
      throw CommandFailure("the machine's name \(problem). Choose one with --name.", status: .usage)
    }
    let routed = hosts.lazy.compactMap(MachineIdentity.address(toward:)).first { !$0.isLoopback }
    guard let address = address ?? stored?.address ?? routed ?? MachineIdentity.defaultAddress else {
      throw CommandFailure(
        "this machine has no default route. Give its address with --node-ip.", status: .usage)
    }
    var configuration = stored ?? MachineConfiguration(kind: kind, name: name, address: address)
    (configuration.name, configuration.address) = (name, address)
    configuration.secondaryAddress =
      secondaryAddress ?? (stored?.address == address ? stored?.secondaryAddress : nil)
    configuration.runtimeEndpoint = runtimeEndpoint ?? stored?.runtimeEndpoint
    labelsAndTaints.apply(to: &configuration)
    if let externalAddresses { ExternalAddresses.set(externalAddresses, in: &configuration) }
    cloud.apply(to: &configuration)
    return configuration
  }
}
