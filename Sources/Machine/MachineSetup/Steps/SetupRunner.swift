internal import BootstrapTokens
internal import Doctor
internal import Glibc
internal import Host
internal import HostNetworking
internal import JoinTokens
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MachineBackup
internal import MachineCertificates
internal import MachineIdentity
internal import MachineMembership
internal import MachineService
internal import MachineState
internal import NodeSupervisor
internal import Primitives
internal import Programs

/// Carries out the steps of a `SetupPlan`.
struct SetupRunner {
  private static let nodeTokenSeconds: Int64 = 24 * 3600
  /// A master's token gives away all keys of the cluster.
  private static let masterTokenSeconds: Int64 = 2 * 3600

  private let machine: Machine
  private let user: ServiceUser
  private let record: SetupRecord
  private var backup: ClusterBackup?
  /// Empty except for a join.
  private var invitation = MachineSetup.Invitation(servers: [], pins: [], tokens: [])
  private var replaced: String?
  /// Nil on a node, and on a joining master until it has received them.
  private var settings: ClusterSettings?
  /// Those that have come from elsewhere in this run.
  private var keys: SharedKeys?
  private var join: StoreJoin?
  private(set) var report: SetupReport

  private var layout: MachineLayout { machine.layout }

  init(
    _ machine: Machine, goal: MachineSetup.Goal, record: SetupRecord, settings: ClusterSettings?,
    backup: ClusterBackup?, report: SetupReport
  ) throws {
    self.machine = machine
    self.record = record
    self.settings = settings
    self.backup = backup
    self.report = report
    keys = backup?.isTrial == true ? nil : backup?.keys
    user = machine.hasMember ? try ServiceUser.find() : .current
    switch goal {
    case .create, .restore: break
    case .joinMaster(let given, let name), .joinArbiter(let given, let name):
      (invitation, replaced) = (given, name)
    case .joinNode(let given): invitation = given
    }
  }

  mutating func carryOut(_ step: SetupStep) async throws {
    switch step {
    case .checkMachine: try await checkMachine()
    case .record: try record.write(to: layout)
    case .requestKeys:
      let response = try await MasterAdmission.request(
        servers: invitation.servers, pins: invitation.pins, tokens: invitation.tokens,
        name: machine.configuration.name, claim: record.claim, asArbiter: machine.isArbiter)
      settings = try .parse(response.settings.encoded())
      keys = try SharedKeys(json: response.keys, forArbiter: machine.isArbiter)
    case .requestCertificate: try await requestCertificate()
    case .writeConfiguration: try writeConfiguration()
    case .issueCertificates:
      for warning in try MachineCertificates.ensure(machine, settings: knownSettings(), as: user) {
        StandardError.print("warning: \(warning)")
      }
    case .restoreStore: try await restoreStore()
    case .startService: try await Retry.systemd { try await MachineUnit.enable() }
    case .restartService:
      try await Retry.systemd {
        try await Program("systemctl").run(
          ["restart", MachineLayout.unit], timeout: MachineUnit.restartTimeout)
        try await MachineUnit.enable()
      }
    case .storeSettings:
      let wanted = try knownSettings()
      settings = try await Retry.run("the store") { [machine] in
        try await machine.withStore { try await SettingsStore($0).update { $0 ?? wanted } }
      }
    case .joinStore:
      if join == nil { join = try StoreJoin(machine, user: user, record: record, replacing: replaced) }
      try await join?.becomeMember()
    case .becomeVoter: try await becomeVoter()
    case .confirmMembership: try await confirmMembership()
    case .awaitAPI:
      try await Retry.run("the API server") { [machine] in
        do {
          _ = try await machine.withAPI(on: [machine.asMaster]) { try await $0.raw("GET", "/readyz") }
        } catch let status as APIStatus where status.code == 500 {
          // Its message is the start of a long list, which has only checks that have passed.
          let cause = await Self.kmsFailure(on: machine).map { ": " + $0 } ?? ""
          throw CommandFailure("the API server responds, but is not ready" + cause)
        }
      }
    case .updateNodes: await machine.updateRestoredNodes()
    case .deleteOldMasters:
      // This machine's kubelet has taken over the Node of its name, and new masters may have joined already.
      let present = try knownSettings().masters
      for old in backup?.settings.masters ?? [] where !present.contains(where: { $0.name == old.name }) {
        await machine.deleteNode(old.name, through: [machine.asMaster])
      }
      if let command = try? await MachineCertificates.unfinishedRotation(machine) {
        report.notes.append("The backup is from a rotation of the CAs. Complete that with `\(command)`.")
      }
      if let backup { report.notes.append(backup.note) }
      if backup?.isTrial == false, let note = SetupReport.note(onRestored: try knownSettings()) {
        report.notes.append(note)
      }
    case .createTokens: try await createTokens()
    case .awaitNode: try await awaitNode()
    case .writeKubeconfig:
      await machine.awaitFloatingAddress(of: try knownSettings())
      let (path, note) = UserKubeconfig.install(on: machine, owner: user)
      report.kubeconfig = path
      report.notes.append(note)
      if Program("kubectl").path == nil, Program("/usr/local/bin/kubectl").path == nil {
        report.notes.append(
          "kubectl is not on root's PATH, and a distribution's may be too old. To get it, follow\n"
            + "  https://kubernetes.io/docs/tasks/tools/install-kubectl-linux/")
      }
    }
  }

  private mutating func becomeVoter() async throws {
    precondition(join != nil, "a plan joins the store first")
    guard let view = try await join?.becomeVoter() else {
      for step in SetupStep.admission { try await carryOut(step) }
      return
    }
    describe(masters: view.masters)
    let down = view.voters.filter { !$0.isUp }.map(\.label)
    if !down.isEmpty { report.notes.append("These masters are down: \(down.joined(separator: ", ")).") }
    report.notes += MembershipView.causes(of: view.voters).map { "The master \($0). See `tern doctor`." }
  }

  /// A master that joins or is restored gets the encryption configuration, but not the KMS plugin that it names.
  private static func kmsFailure(on machine: Machine) async -> String? {
    do {
      _ = try await machine.withAPI(on: [machine.asMaster]) {
        try await $0.raw("GET", "/readyz/kms-providers")
      }
      return nil
    } catch {
      return (error as? APIStatus).flatMap { $0.code == 500 ? $0.message : nil }
    }
  }

  private func knownSettings() throws -> ClusterSettings { try settings ?? ClusterSettings.load(layout) }

  private mutating func describe(masters: [ClusterSettings.Master]) {
    report.masters = masters.map(\.name)
    report.notes.append(SetupReport.note(on: masters))
  }

  private mutating func checkMachine() async throws {
    let (machine, settings, servers) = (machine, settings, invitation.servers)
    async let preflight = Preflight.run(
      machine.configuration, layout: machine.layout, settings: settings, servers: servers)
    var findings = await searchForOriginal()
    if !findings.contains(where: { $0.severity == .error }) { findings += await inspectBackup() }
    findings = await preflight + findings
    for finding in findings where finding.severity != .ok {
      let remedy = finding.remedy.split(separator: "\n").map { "\n    " + $0 }.joined()
      StandardError.print("  \(finding.severity.rawValue): \(finding.problem).\(remedy)")
    }
    for path in backup?.namedPaths ?? [] where access(path, F_OK) != 0 {
      StandardError.print("  warning: the backup's arguments name \(path), which this machine does not have.")
    }
    guard !findings.contains(where: { $0.severity == .error }) else {
      throw CommandFailure("this machine is not ready. Correct the errors above, and run the command again.")
    }
  }

  private func searchForOriginal() async -> [Finding] {
    guard let backup, !backup.isTrial else { return [] }
    let states = await machine.originalServers(of: backup.settings, keys: backup.keys)
    func hosts(_ state: OriginalProbe.State) -> String {
      states.filter { $0.value == state }.map(\.key.host).sorted().joined(separator: ", ")
    }
    if states.values.contains(.running) {
      let remedy = """
        A second one would take its addresses, nodes and volumes. To replace it, stop tern.service on all its masters.
        For a copy that is safe beside it, pass --trial. `tern backup verify` tests a backup, and starts nothing.
        If another cluster has that address now, hide it during the restore with `ip route add unreachable ADDRESS`.
        """
      return [
        Finding(.error, "backup", "the backup's cluster is running, at \(hosts(.running))", remedy: remedy)
      ]
    }
    guard states.values.contains(.silent) else { return [] }
    return [
      Finding(
        .warning, "backup",
        "no response came in time from \(hosts(.silent)), so the backup's cluster counts as gone",
        remedy: "If it still runs, as behind a firewall, stop tern.service on all its masters now.")
    ]
  }

  /// Unreadable objects are only a warning, because this backup may be all that is left.
  private mutating func inspectBackup() async -> [Finding] {
    let layout = machine.layout
    do {
      guard let problem = try await backup?.inspect(on: layout) else { return [] }
      return [
        Finding(
          .warning, "backup", problem, remedy: "Add their key to \(machine.layout.encryptionFile) afterwards."
        )
      ]
    } catch {
      return [Finding(.warning, "backup", "the backup's objects could not be checked: \(error)")]
    }
  }

  /// A machine that joins learns only with its credentials that the cluster has two families.
  private func completedConfiguration() throws -> MachineConfiguration {
    var configuration = machine.configuration
    guard !machine.isArbiter else { return configuration }
    var node = NodePlan()
    if !machine.isMaster { try NodeState(directory: layout.nodeDirectory).complete(&node) }
    let pods = machine.isMaster ? try knownSettings().podNetworks.commaSeparated : node.clusterCIDR ?? ""
    guard pods.contains(","), configuration.secondaryAddress == nil else { return configuration }
    configuration.secondaryAddress = MachineIdentity.counterpart(of: configuration.address)
    guard configuration.secondaryAddress != nil else {
      throw CommandFailure(
        "the cluster is dual-stack, but the link of \(configuration.address.text) has no address of the other family. "
          + "Give it one, or name both with --node-ip, and run the command again.")
    }
    return configuration
  }

  private func writeConfiguration() throws {
    let configuration = try completedConfiguration()
    try OwnerFiles.forgetCopies(layout)
    if machine.hasMember {
      let settings = try knownSettings()
      if machine.isMaster { warnOfMissingFiles(namedBy: settings.flags) }
      // The tarball does not create it, and a disk that was mounted there belongs to root.
      try Self.makeDirectory(layout.stateDirectory, mode: 0o700, owner: user)
      try user.accessingFiles { try keys?.write(to: layout) }
      if record.operation.isJoin {
        // An earlier attempt may have had another name.
        if machine.isMaster { try DurableFile.remove(layout.nodeDirectory + "/node.json") }
        // The member's own files must wait until the store has added it.
        try user.accessingFiles {
          try SmallFile.replace(layout.settingsFile, with: settings.encoded(), mode: 0o600)
        }
      } else {
        try MasterFiles.write(settings, for: machine, as: user)
      }
    }
    // The user tern reads files that `arguments` name, and this is their usual place.
    try Self.makeDirectory(layout.root + "/etc/tern", mode: 0o755)
    try SmallFile.replace(layout.configurationFile, with: configuration.encoded())
  }

  /// Only the flags are shared. A server that lacks one of their files does not start.
  private func warnOfMissingFiles(namedBy flags: SharedFlags) {
    for word in SharedFlags.roles.flatMap({ flags[$0] }) {
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, parts[1].hasPrefix("/"), !parts[0].hasSuffix("-path"),
        access(parts[1], F_OK) != 0
      else { continue }
      StandardError.print(
        "  warning: the shared flag \(word) names a file that this machine lacks. Copy it here.")
    }
  }

  /// A directory that exists keeps its mode.
  static func makeDirectory(_ path: String, mode: UInt32, owner: ServiceUser? = nil) throws(CommandFailure) {
    if mkdir(path, mode) != 0, case let code = errno, code != EEXIST {
      throw CommandFailure("cannot create \(path): \(errnoText(code))")
    }
    // A file system may refuse root even a change to the present owner, as NFS does.
    let status = try? FileStatus(path)
    guard let owner, status?.owner != owner.user || status?.group != owner.group else { return }
    if chown(path, owner.user, owner.group) != 0, case let code = errno {
      throw CommandFailure("cannot give \(path) to the user \(ServiceUser.name): \(errnoText(code))")
    }
  }

  private func restoreStore() async throws {
    let directory = layout.dataDirectory(ofMember: machine.configuration.name)
    guard MachineLayout.entries(of: directory).isEmpty || access(directory + "/restoring", F_OK) == 0
    else { return }
    try await backup?.restoreStore(for: machine, as: user)
  }

  private func requestCertificate() async throws {
    var plan = NodePlan()
    (plan.nodeName, plan.nodeIP) = (machine.configuration.name, machine.configuration.address.text)
    let (servers, pins, token) = (
      invitation.servers, invitation.pins, invitation.tokens[machine.isArbiter ? 1 : 0]
    )
    let state = NodeState(directory: layout.nodeDirectory)
    do {
      try await ClusterJoin(servers: servers, pins: pins, state: state, logger: machine.logger)
        .run(token: BootstrapToken(token), plan: plan, timeout: .seconds(120))
    } catch {
      var cause = await MasterAdmission.explainNodeToken(token, servers: servers, pins: pins)
      if machine.isArbiter {
        cause = cause?.replacing("tern token create`", with: "tern token create --arbiter`")
          .replacing("that joins a node", with: "that joins an arbiter")
      }
      throw CommandFailure(cause ?? error.description.replacing("--hostname-override", with: "--name"))
    }
    // If this fails, the service does it later.
    if !machine.isMaster { try? await machine.learnServers() }
    try await checkKindOfNode()
  }

  /// A kubelet keeps the labels and taints of a Node that exists, and may not delete it.
  private func checkKindOfNode() async throws {
    let name = machine.configuration.name
    let path = RequestText.path(.nodes, namespace: "", name: name)
    guard let found = try? await machine.withAPI({ try await $0.raw("GET", path).json() }),
      Node(found).isArbiter != machine.isArbiter
    else { return }
    throw CommandFailure(
      "the cluster still has a Node \(name), of a machine that was \(machine.isArbiter ? "no" : "an") arbiter. Run "
        + "`kubectl delete node \(name)` on a master, and then this command again.")
  }

  private mutating func confirmMembership() async throws {
    let stored = try await Retry.run("the store", timeout: .seconds(60)) { [machine] in
      try await machine.withStore { try await SettingsStore($0).read() }
    }
    guard let masters = stored?.masters, masters.contains(machine.asMaster) else {
      throw CommandFailure(
        "this master has been removed from its cluster. Run `tern reset`, and then join again.")
    }
    describe(masters: masters)
  }

  private mutating func createTokens() async throws {
    let settings = try knownSettings()
    let (nodeExpiry, masterExpiry) = (
      Timestamp.now().adding(seconds: Self.nodeTokenSeconds),
      Timestamp.now().adding(seconds: Self.masterTokenSeconds)
    )
    let (node, master) = try await Retry.run("the API server", timeout: .seconds(60)) { [machine] in
      let config = try machine.kubeconfig()
      return try await machine.withAPI { client in
        let node = try await JoinTokens(client: client, config: config).create(
          expiration: nodeExpiry, description: "tern init", servers: settings.apiServers,
          clusterCIDR: settings.podNetworks.commaSeparated, networkMode: settings.chosenNetworkMode)
        let master = try await MasterTokens(client: client, config: config).invite(
          count: 2, expiration: masterExpiry, description: "tern init", servers: settings.apiServers)
        return (node.joinCommand, master.joinCommand)
      }
    }
    report.masters = settings.masters.map(\.name)
    let cloud = settings.hasExternalCloudProvider ? " " + ExternalCloud.flag : ""
    report.joinNode = .init(command: node + cloud, expires: nodeExpiry.text)
    report.joinMaster = .init(command: master + cloud, expires: masterExpiry.text)
  }

  private mutating func awaitNode() async throws {
    let path = RequestText.path(.nodes, namespace: "", name: machine.configuration.name)
    let (isReady, taints) = try await Retry.run("the node") { [machine] in
      let node = Node(try await machine.withAPI { try await $0.raw("GET", path).json() })
      let ready = node.readyCondition
      // Another plugin can only be installed once the cluster exists.
      guard ready?.status == .true || (ready?.status == .false && node.networkReport?.mode == .external)
      else {
        throw CommandFailure(ready?.message ?? "it has no status yet")
      }
      return (ready?.status == .true, node.spec.taints.map(\.key))
    }
    if !isReady { report.notes.append("Its node becomes ready once your network plugin runs on it.") }
    if taints.contains(ExternalCloud.uninitializedTaint) {
      report.notes.append("Its node gets pods once your cloud's controller manager has initialized it.")
    }
  }
}
