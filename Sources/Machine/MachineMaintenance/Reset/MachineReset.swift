internal import ContainerRuntime
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeProxy
package import Logging
internal import MachineBackup
internal import MachineCertificates
internal import MachineMembership
package import MachineState
internal import NFTables
internal import Netlink
internal import NetworkPolicies
internal import NodeNetwork
internal import NodeSupervisor
internal import NodeWatchdog
internal import PodEnvironment
internal import Programs

/// `tern reset`: takes this machine out of its cluster, and removes what Tern has made on it.
package struct MachineReset: Sendable {
  /// The property names are the keys of `--output json`.
  package struct Report: Encodable, Sendable {
    package var steps: [String]
    package var warnings: [String]
    package var remains: [String]
  }

  private let observer: ResetObserver
  private let paths: ResetPaths
  private let plan: ResetPlan

  /// Looks at the machine, and changes nothing. Throws if it must not be reset.
  package init(options: ResetOptions, layout: MachineLayout = MachineLayout(), logger: Logger) async throws {
    guard geteuid() == 0 else { throw CommandFailure("`tern reset` needs root. Use sudo.", status: .usage) }
    observer = ResetObserver(layout: layout, logger: logger)
    let facts = try await observer.observe()
    paths = facts.paths
    plan = ResetPlan(facts, options: options)
    guard plan.refusals.isEmpty else {
      throw CommandFailure((plan.refusals + ["Nothing was changed."]).joined(separator: "\n"))
    }
  }

  package var preview: Report {
    Report(steps: plan.steps.map(\.description), warnings: plan.warnings, remains: plan.remains)
  }

  /// Stops at the first step that fails, since the later ones remove what is needed to try it again.
  package func run() async throws -> Report {
    let directory = observer.layout.setupLockDirectory
    if let process = DirectoryLock.holder(of: directory) {
      throw CommandFailure("process \(process) is setting up or resetting this machine", status: .busy)
    }
    let lock = try DirectoryLock(directory)
    defer {
      try? FileTree.removeEntries(of: directory) { _ in true }
      withExtendedLifetime(lock) { _ = rmdir(directory) }
    }
    var report = preview
    for (index, step) in plan.steps.enumerated() {
      StandardError.print("[\(index + 1)/\(plan.steps.count)] \(step)")
      do {
        try await carryOut(step, remains: &report.remains)
      } catch {
        throw CommandFailure(
          "cannot \(step): \(error)\nCure that, and run `tern reset` again.",
          status: (error as? CommandFailure)?.status ?? .failure)
      }
    }
    return report
  }

  private func carryOut(_ step: ResetPlan.Step, remains: inout [String]) async throws {
    let layout = observer.layout
    switch step {
    case .stopWatchdog:
      try await Program("systemctl").run(
        ["disable", "--now", MachineLayout.watchdogUnit], timeout: .seconds(200))
      guard access(layout.root + WatchdogDevice.marker, F_OK) == 0 else { return }
      throw CommandFailure("the watchdog stays armed until an API server responds, or the machine reboots")
    case .leaveMasters(let name):
      guard let machine = observer.machine else { preconditionFailure("a master has a configuration") }
      try await MasterMembership.remove(name, from: machine)
    case .stop(let units):
      try await stop(units)
    case .saveData(let copy, let isRequired):
      if try await save(copy, isRequired: isRequired) {
        remains.append("\(copy.file), \(copy.kind), not encrypted. Delete it unless you need it.")
      }
    case .retireNode(let name):
      if !(await retireNode(name)) { remains.append(ResetPlan.remainingNode(name)) }
    case .deleteOwnNode(let masters):
      guard let machine = observer.machine else { preconditionFailure("a master has a configuration") }
      await machine.deleteNode(
        machine.configuration.name, ifAt: machine.configuration.address, through: masters)
    case .removePods:
      try await observer.pods.remove()
    case .removeCgroups:
      // systemd would create the slice's cgroups again. With the cgroupfs driver there is none.
      _ = try? await Program("systemctl").run(["stop", "kubepods.slice"])
      try await BlockingThread.run { try PodCgroupRemoval.run(mountPoint: layout.root + "/sys/fs/cgroup") }
    case .removeAddress(let address):
      let addresses = try InterfaceAddresses()
      for entry in try addresses.list() where entry.isTransient && entry.bytes == address.bytes {
        try addresses.remove(entry)
      }
    case .removePodNetwork:
      try await PodNetworkRemoval.run(stateDirectory: paths.networkState)
    case .removeRules(let keepsNetworkFile):
      try ProxyProcess.cleanUp()
      if let socket = try? NetlinkSocket(.netfilter) {
        try KernelTable(.reservedPorts, socket: socket).delete()
      }
      try await PolicyEnforcer(stateDirectory: paths.networkState).removeAll()
      // The run directory never has a CNI configuration.
      let directory = keepsNetworkFile ? layout.runDirectory : paths.networkDirectory
      try await NetworkConfigurator(cniDirectory: directory).removeAll()
    case .removeRegistryHosts:
      try RegistryHosts().write(to: paths.registryDirectory ?? RegistryHosts.defaultDirectory)
    case .removeKubeconfig:
      guard let (path, user) = UserKubeconfig.installed(from: layout) else { return }
      try user.accessingFiles { try DurableFile.remove(path) }
    case .removeFile(let path):
      let (directory, name) = ResetPaths.split(path)
      try FileTree.removeEntries(of: directory) { $0 == name }
    case .clear(let directory, let kept):
      try await BlockingThread.run { try FileTree.removeEntries(of: directory) { !kept.contains($0) } }
      if directory != layout.stateDirectory { rmdir(directory) }
    }
  }

  /// Returns whether it has written the file.
  private func save(_ copy: LastCopy, isRequired: Bool) async throws -> Bool {
    guard let machine = observer.machine else { preconditionFailure("a master has a configuration") }
    do {
      if copy.form == .snapshot { return try await ArbiterExport(on: machine).save(to: copy.file) != nil }
      return try await BackupCreation(on: machine, as: .find(), passphrase: nil).runFromDisk(to: copy.file)
        != nil
    } catch {
      guard !isRequired else { throw CommandFailure("\(error)\nWith --force, the reset goes on without it.") }
      StandardError.print("warning: cannot save the member's data: \(error)")
      return false
    }
  }

  private func stop(_ units: [String]) async throws {
    for unit in units {
      try await Program("systemctl").run(["disable", "--now", unit], timeout: MachineUnit.stopTimeout)
    }
    let node = paths.nodeRunDirectory
    for directory in [observer.layout.runDirectory, node, node + "/dns/standby-lock", node + "/dns/dns-lock"]
    {
      // Only root can write these directories, and the lock proves that the process ID is current.
      for signal in [SIGTERM, SIGKILL] {
        guard let process = DirectoryLock.holder(of: directory), process > 1 else { break }
        kill(process, signal)
        let deadline = ContinuousClock.now + .seconds(60)
        while DirectoryLock.holder(of: directory) != nil, .now < deadline {
          try await Task.sleep(for: .milliseconds(20))
        }
      }
    }
    for member in observer.members {
      guard let process = DirectoryLock.holder(of: observer.layout.dataDirectory(ofMember: member)) else {
        continue
      }
      throw CommandFailure(
        "process \(process) still runs the member \(member), and no unit of Tern has started it")
    }
  }

  /// Returns whether the Node is gone.
  private func retireNode(_ name: String) async -> Bool {
    do {
      _ = try await observer.withAPI { try await $0.raw("DELETE", "/api/v1/nodes/" + name) }
      return true
    } catch {
      if (error as? APIStatus)?.code == 404 { return true }
    }
    try? await observer.withAPI { try await $0.reportLeaving(node: name) }
    return false
  }
}
