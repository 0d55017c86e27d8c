import ClusterControl
package import Configuration
import Glibc
import Host
import KubeObject
import LocalNodes
import NodeSupervisor

/// `tern up`: starts those servers of a cluster that are not running, as child processes.
package enum ClusterStartup {
  /// Returns when the cluster has been stopped or, with `detach`, as soon as it is ready.
  /// - Parameter dashboard: Where the dashboard listens, or nil for none.
  package static func run(_ cluster: ClusterSelection, detach: Bool, restart: Bool, dashboard: Address?)
    throws
  {
    FileLimit.raise()
    Signals.ignoreBrokenPipes()
    let configuration = try cluster.load()
    let parent = cluster.dataDirectory(of: configuration)
    try Directories.create(parent)
    let other = detach && !restart ? try? UpStateFile.read(in: parent) : nil
    let owner: UpSession.Owner =
      if let other, other.isForeground, other.state.isFollowing {
        .anotherProcess(other.state)
      } else {
        .thisProcess(try UpStateFile(in: parent))
      }
    let host = NodeHost(dataDirectory: parent)
    let wasActive = host.isActive
    let session: UpSession
    do {
      session = try prepare(
        cluster, configuration, on: host, owner: owner, detach: detach, restart: restart, dashboard: dashboard
      )
    } catch {
      if !wasActive, host.isActive { try? host.removeAll() }
      throw error
    }
    guard session.run() else { throw CommandFailure() }
    guard detach, restart, let file = owner.file else { return }
    let arguments = cluster.arguments + ["--dashboard", dashboard?.description ?? "off"]
    try startSupervisor(arguments, file, log: parent + "/up.log")
  }

  /// Creates the directories, credentials and network that the servers need, and starts none of them.
  private static func prepare(
    _ cluster: ClusterSelection, _ configuration: ClusterConfiguration, on host: NodeHost,
    owner: UpSession.Owner,
    detach: Bool, restart: Bool, dashboard: Address?
  ) throws -> UpSession {
    let parent = cluster.dataDirectory(of: configuration)
    try configuration.createMissingCertificates()
    var servers = try configuration.members.map { member in
      let directory = cluster.dataDirectory(of: member, in: configuration)
      try Directories.create(directory)
      return LocalServer(
        ServerProcess(name: member.name, directory: Directories.absolute(directory)),
        kind: .master, addresses: [member.client, member.peer, member.metrics])
    }
    let user = InvokingUser(dataDirectory: parent, hasRealNodes: host.isActive)
    do throws(CommandFailure) {
      let nodes = configuration.nodes
      _ = try RegistryHosts(
        mirrors: nodes?.registryMirrors ?? [], httpRegistries: nodes?.httpRegistries ?? [])
    } catch {
      throw CommandFailure("[nodes]: \(error)", status: .configuration)
    }
    let runtime = try NodeRuntime.prepare(configuration, on: host, user: user)
    if let plan = runtime.plan { NodeEnvironment.exemptFromProxies(plan) }
    let apiServers = try configuration.kubernetes.map { kubernetes in
      try APIServerGroup(
        kubernetes, store: configuration, evictionDelay: configuration.nodes?.evictionDelay,
        runtime: runtime, services: try host.savedPlan()?.stacks.map(\.services) ?? [],
        directory: host.directory)
    }
    servers += apiServers?.servers ?? []
    var workloads: WorkloadGroup?
    if let nodes = configuration.nodes, let api = configuration.kubernetes, let layout = apiServers?.layout {
      workloads = try WorkloadGroup(
        nodes, runtime: runtime, api: api.address, apiServers: layout, directory: host.directory)
    }
    servers += workloads?.servers ?? []
    if case .anotherProcess(let state) = owner, state.directories != servers.map(\.process.directory) {
      throw CommandFailure(
        "another `tern up` is running in \(parent), with other servers. Stop it with `tern down` first.",
        status: .busy)
    }
    try adoptRunning(&servers)
    user?.grantAccess(through: [parent] + servers.map(\.process.directory))
    if !restart, servers.allSatisfy(\.isRunning) {
      let lacksDashboard =
        owner.file != nil && dashboard != nil && DashboardDirectory(dataDirectory: parent).url == nil
      throw CommandFailure(
        "the cluster is already running: all \(servers.count) servers in \(parent) are up. "
          + "Stop it with `tern down`, or choose another directory with --data-dir."
          + (lacksDashboard ? " Its dashboard is not running; add --restart to start it." : ""), status: .busy
      )
    }
    for server in servers where !server.isRunning { try server.checkAddressesAreFree() }
    return UpSession(
      configuration: configuration, servers: servers,
      pollers: try configuration.members.map { try MemberPoller($0, tls: configuration.tls.tools) },
      apiServers: apiServers, workloads: workloads,
      dashboard: LocalDashboard(
        address: dashboard, servers: servers, clusterArguments: cluster.arguments,
        dataDirectory: host.directory),
      startArguments: cluster.arguments,
      host: host, owner: owner, isDetached: detach, restarts: restart && !detach)
  }

  private static func adoptRunning(_ servers: inout [LocalServer]) throws(CommandFailure) {
    for index in servers.indices {
      try Directories.create(servers[index].process.directory)
      try DirectoryLock.checkReadable(servers[index].process.directory)
      _ = servers[index].process.adopt()
    }
    guard servers.allSatisfy(\.isRunning) else { return }
    // A server that was killed just now holds its directory for a moment longer.
    usleep(300_000)
    for index in servers.indices { _ = servers[index].process.reap() }
  }

  /// Leaves the cluster to a `tern up --restart` in the background. Returns once `tern down` would find it.
  private static func startSupervisor(_ arguments: [String], _ file: UpStateFile, log: String) throws {
    file.unlock()
    let supervisor = try ChildProcess.start(
      ["up", "--restart"] + arguments, output: .appended(to: log))
    for _ in 0..<3000 {
      if file.writer == supervisor {
        return StandardOutput.print("process \(supervisor) restarts servers that exit, and logs to \(log)")
      }
      guard waitpid(supervisor, nil, WNOHANG) == 0 else { break }
      usleep(20_000)
    }
    throw CommandFailure(
      "the cluster is running, but the process that restarts its servers failed; see \(log)")
  }
}
