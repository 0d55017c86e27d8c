internal import Glibc
internal import HTTP2
internal import Host
internal import KubeClient
internal import KubeObject
internal import Logging
internal import MachineBackup
internal import MachineCertificates
internal import MachineMembership
internal import MachineState
internal import NodeSupervisor
internal import NodeWatchdog
internal import PodEnvironment
internal import Programs

/// Finds the `ResetFacts`, and changes nothing. Any file may be missing or invalid, as after an interrupted `init`.
struct ResetObserver: Sendable {
  private static let separateUnits = [
    "balancer", "node", "scheduler", "controller-manager", "cloud-controller-manager", "apiserver",
  ]

  let layout: MachineLayout
  /// Nil without a valid configuration.
  let machine: Machine?

  init(layout: MachineLayout, logger: Logger) {
    self.layout = layout
    machine = try? Machine.load(layout: layout, logger: logger)
  }

  var pods: KubeletPods {
    KubeletPods(endpoint: machine?.configuration.runtimeEndpoint ?? InstalledRuntime.defaultEndpoint)
  }

  /// The names of the members that have a data directory here.
  var members: [String] {
    let names = (try? FileTree.names(in: layout.stateDirectory)) ?? []
    return names.filter { access(layout.dataDirectory(ofMember: $0) + "/identity", F_OK) == 0 }
  }

  func observe() async throws -> ResetFacts {
    var facts = ResetFacts(paths: ResetPaths(layout))
    if let runtime = try? await InstalledRuntime(endpoint: pods.endpoint) {
      facts.paths.networkDirectory = runtime.networkDirectory ?? facts.paths.networkDirectory
      facts.paths.registryDirectory = runtime.registryDirectory
    }
    for directory in facts.paths.directories {
      facts.entries[directory] = try FileTree.names(in: directory)
      if FileStatus.kind(of: directory, followingLink: false) == .symbolicLink {
        facts.links.insert(directory)
      }
    }
    // The kernel writes a space in a path as an escape, which does not matter for the prefixes that are compared.
    facts.mountPoints = String(
      decoding: try SmallFile.read("/proc/self/mounts", limit: 256 << 20), as: UTF8.self
    )
    .split(separator: "\n").compactMap { $0.split(separator: " ").dropFirst().first.map(String.init) }
    let settings = try? ServiceUser.find().accessingFiles { try ClusterSettings.load(layout) }
    facts.foreignEntries = layout.foreignEntries(member: machine?.configuration.name)
    facts.isArbiter = machine?.isArbiter == true
    facts.floatingAddress = facts.isArbiter ? nil : settings?.floatingAddress
    facts.kubeconfig = UserKubeconfig.installed(from: layout)?.path
    facts.units = await units()
    facts.membership = await membership(settings, hasSettingsFile: facts.has(layout.settingsFile))
    let hasData = machine.map { members.contains($0.configuration.name) } ?? false
    facts.hasStrandedData = hasData && !facts.has(layout.settingsFile)
    if hasData, mayHaveLastCopy(facts.membership) {
      let form: LastCopy.Form = facts.isArbiter ? .snapshot : .backup
      facts.lastCopy = LastCopy(
        form: form,
        file: "\(layout.stateDirectory)/before-reset-\(CurrentTime.forFileName()).\(form.rawValue)")
    }
    if facts.hasRunNode {
      facts.runtime = await runtime()
      // A containerd that has just started creates its containers' log files again before it responds.
      for directory in facts.paths.podLogs { facts.entries[directory] = try FileTree.names(in: directory) }
    }
    return facts
  }

  /// The last master of a cluster that works is reset in order to destroy it. One that is down may be reset in the
  /// hope of a repair.
  private func mayHaveLastCopy(_ membership: ResetFacts.Membership) -> Bool {
    switch membership {
    case .superseded, .cloneWithoutOriginal, .masterWithoutQuorum, .masterOnOtherHardware: true
    case .lastMaster(_, _, let isServing): !isServing
    case .outside, .node, .master, .displaced, .unmanagedMaster: false
    }
  }

  private func units() async -> [String] {
    let separate = Self.separateUnits + members.map { "master@" + $0 }
    let wanted = (try? FileTree.names(in: layout.root + "/etc/systemd/system/multi-user.target.wants")) ?? []
    let candidates = [MachineLayout.watchdogUnit, MachineLayout.unit] + separate.map { "tern-\($0).service" }
    var found: [String] = []
    for unit in candidates + wanted.filter({ $0.hasPrefix("tern-master@") && !candidates.contains($0) }) {
      let isActive = (try? await Program("systemctl").run(["is-active", "--quiet", unit])) != nil
      let isArmed =
        unit == MachineLayout.watchdogUnit && access(layout.root + WatchdogDevice.marker, F_OK) == 0
      if isActive || isArmed || wanted.contains(unit) { found.append(unit) }
    }
    return found
  }

  private func runtime() async -> ResetFacts.Runtime {
    do {
      return .running(pods: try await pods.count())
    } catch {
      let isInstalled =
        access(pods.socket, F_OK) == 0 || ["containerd", "crio"].contains { Program($0).path != nil }
      return isInstalled ? .down(problem: (error as? GRPCStatus)?.message ?? "\(error)") : .notInstalled
    }
  }

  private func membership(_ settings: ClusterSettings?, hasSettingsFile: Bool) async -> ResetFacts.Membership
  {
    if let machine, machine.hasMember {
      if let settings { return await membership(of: machine, settings) }
      return hasSettingsFile ? .unmanagedMaster(member: machine.configuration.name) : .outside
    }
    if let member = members.first { return .unmanagedMaster(member: member) }
    var plan = NodePlan()
    guard (try? NodeState(directory: layout.nodeDirectory).complete(&plan)) != nil, let name = plan.nodeName
    else { return .outside }
    if await machine?.isClone() == true { return .outside }
    if let machine, !machine.hasAddress || machine.isOnOtherHardware {
      return .displaced(name: name, isMaster: false)
    }
    do {
      let node = try await withAPI { try await $0.raw("GET", "/api/v1/nodes/" + name).json() }
      if isAnotherMachine(node) { return .outside }
    } catch let status as APIStatus where status.code == 404 {
      return .outside
    } catch {
      return .node(name: name, problem: error.explanation)
    }
    return .node(name: name, problem: nil)
  }

  private func membership(of machine: Machine, _ copy: ClusterSettings) async -> ResetFacts.Membership {
    let name = machine.configuration.name
    switch await Exclusion.state(of: machine) {
    case .clone: return await machine.lacksOriginal() ? .cloneWithoutOriginal : .outside
    case .superseded(let cluster):
      return .superseded(by: cluster.masters, ownsNode: Exclusion.ownsNode(machine, among: cluster.masters))
    case .removed where Exclusion.read(layout) != nil: return .outside
    case .removed, .member: break
    }
    do {
      let (stored, backup) = try await machine.withStore {
        (try await SettingsStore($0).read(), try await LastBackup.read(from: $0))
      }
      let masters = (stored ?? copy).masters
      // The name now belongs to the machine that has replaced this one.
      if masters.contains(where: { $0.name == name && $0.address != machine.configuration.address }) {
        return .outside
      }
      // A join under the name of a node was refused, or a node has taken the name of a master that was removed.
      if !masters.contains(where: { $0.name == name }),
        let node = try? await withAPI({ try await $0.raw("GET", "/api/v1/nodes/" + name).json() }),
        isAnotherMachine(node)
      {
        return .outside
      }
      guard machine.hasAddress else { return .displaced(name: name, isMaster: true) }
      guard masters.map(\.name) != [name] else {
        return .lastMaster(cluster: copy.name, mayHaveBackup: backup != nil)
      }
      let mayBeClone = machine.isOnOtherHardware
      if mayBeClone, !masters.contains(where: { $0.name == name }) { return .outside }
      let refusal = try await MasterMembership.refusal(toRemove: name, from: machine)
      return mayBeClone
        ? .masterOnOtherHardware(name: name, refusal: refusal) : .master(name: name, refusal: refusal)
    } catch {
      guard copy.masters.map(\.name) != [name] else {
        return .lastMaster(cluster: copy.name, mayHaveBackup: true, isServing: false)
      }
      return .masterWithoutQuorum(name: name, problem: "\(error)")
    }
  }

  /// Whether the Node with this machine's name belongs to another.
  private func isAnotherMachine(_ node: JSONValue) -> Bool {
    let addresses = node.array(at: "status", "addresses").compactMap { IPAddress($0.string(at: "address")) }
    return machine.map { !addresses.isEmpty && !addresses.contains($0.configuration.address) } ?? false
  }

  /// A node of the separate units has credentials, but no configuration.
  func withAPI<Value>(_ body: (KubeClient) async throws -> Value) async throws -> Value {
    try await (machine?.kubeconfig() ?? KubeConfig.load(path: layout.nodeKubeconfig)).withClient(body)
  }
}
