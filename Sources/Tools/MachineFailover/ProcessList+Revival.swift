import ClusterControl
import FailoverTest
import Glibc
import Host
import LocalNodes
import StoreConfiguration

extension ProcessList {
  private static let advice =
    "Start it with `tern up --detach`, as this user and with the same --config and --data-dir."

  /// Reads that of a running cluster.
  init(ofRunning directory: DashboardDirectory) throws {
    let stopped = CommandFailure(
      "no cluster of `tern up` is running in \(directory.dataDirectory). \(Self.advice)")
    guard directory.isClusterUp else { throw stopped }
    do {
      self = try directory.processes()
    } catch {
      throw CommandFailure("cannot read the list of the cluster's servers: \(error). \(Self.advice)")
    }
    for entry in entries { try DirectoryLock.checkReadable(entry.process.directory) }
    // The files outlast a reboot.
    guard entries.contains(where: { DirectoryLock.holder(of: $0.process.directory) != nil }) else {
      throw stopped
    }
  }

  /// Starts the servers that are down, and resumes those that are paused.
  func revive(_ selection: ClusterSelection, on host: NodeHost, log: (String) -> Void) async throws {
    var revival = try Revival(entries.map { ($0.process, $0.addresses) })
    if !revival.down.isEmpty { try DataOwnership(selection).checkCanStartServers() }
    // The servers inherit this, as they did from `tern up`.
    if host.isActive, let plan = try host.savedPlan() { NodeEnvironment.exemptFromProxies(plan) }
    try await revival.run(log: log) { try start(&$0) }
  }

  /// Starts one of the servers as `tern up` did.
  func start(_ server: inout ServerProcess) throws {
    // The arguments may have relative paths.
    let own = Directories.absolute(".")
    guard chdir(workingDirectory) == 0 else {
      throw CommandFailure("cannot enter \(workingDirectory), in which `tern up` was started")
    }
    defer { _ = chdir(own) }
    try server.start(clusterArguments)
  }
}
