import ClusterControl
import Console
import Glibc
import Host
package import StoreConfiguration

/// `up`: starts those servers of a cluster that are not running, as child processes.
package struct ClusterStartup {
  /// Creates what the layer needs in the data directory and on the machine, and starts nothing.
  package typealias LayerFactory = (ClusterConfiguration, _ dataDirectory: String) throws -> (
    any ClusterLayer
  )?

  private let cluster: ClusterSelection
  private let detach: Bool
  private let restart: Bool
  private let dashboard: Address?

  /// - Parameter dashboard: Where the dashboard listens, or nil for none.
  package init(_ cluster: ClusterSelection, detach: Bool, restart: Bool, dashboard: Address? = nil) {
    self.cluster = cluster
    self.detach = detach
    self.restart = restart
    self.dashboard = dashboard
  }

  /// Returns when the cluster has been stopped or, with `detach`, as soon as it is ready.
  /// - Parameter ownArguments: The flags of this program's `up` that the one in the background needs too.
  package func run(ownArguments: [String] = [], _ makeLayer: LayerFactory) throws {
    FileLimit.raise()
    Signals.ignoreBrokenPipes()
    let configuration = try cluster.load()
    let parent = cluster.dataDirectory(of: configuration)
    try DataOwnership(cluster, configuration).checkCanStartServers()
    var created = CreatedPaths()
    var layer: (any ClusterLayer)?
    // It has the lock, which must outlast the removal of what was created.
    var owner: UpSession.Owner?
    let session: UpSession
    do {
      try created.createDirectory(parent)
      let claimed = try claim(parent, &created)
      owner = claimed
      let certificates = try configuration.createMissingCertificates(&created)
      let masters = try configuration.members.map { try master($0, of: configuration, &created) }
      layer = try makeLayer(configuration, parent)
      for server in layer.map({ $0.servers + $0.clients }) ?? [] {
        try created.createDirectory(server.process.directory)
      }
      session = try prepare(configuration, masters: masters, layer: layer, owner: claimed)
      if let certificates { Message.print("created the store's certificates in \(certificates)") }
    } catch {
      layer?.undoPreparation()
      withExtendedLifetime(owner) { created.remove() }
      throw error
    }
    guard session.run() else { throw CommandFailure() }
    guard detach, restart, let file = owner?.file else { return }
    try Self.startSupervisor(cluster.arguments + ownArguments, file, log: parent + "/up.log")
  }

  /// Locks the data directory, unless a detached `up` can leave the servers to one that keeps running.
  private func claim(_ parent: String, _ created: inout CreatedPaths) throws -> UpSession.Owner {
    let other = detach && !restart ? try? UpStateFile.read(in: parent) : nil
    if let other, other.isForeground, other.state.isFollowing { return .anotherProcess(other.state) }
    // Without the lock, the file is another `up`'s.
    var withFile = created
    withFile.willCreate(UpState.file(in: parent))
    let file = try UpStateFile(in: parent)
    created = withFile
    return .thisProcess(file)
  }

  private func master(
    _ member: MemberConfiguration, of configuration: ClusterConfiguration, _ created: inout CreatedPaths
  ) throws -> LocalServer {
    let directory = cluster.dataDirectory(of: member, in: configuration)
    try created.createDirectory(directory)
    return LocalServer(
      ServerProcess(name: member.name, directory: Directories.absolute(directory)), kind: .master,
      addresses: [member.client, member.peer, member.metrics])
  }

  /// Finds the servers that are running, and checks that the others can start.
  private func prepare(
    _ configuration: ClusterConfiguration, masters: [LocalServer], layer: (any ClusterLayer)?,
    owner: UpSession.Owner
  ) throws -> UpSession {
    let parent = cluster.dataDirectory(of: configuration)
    let down = ProgramName.quoting("down")
    var servers = masters + (layer.map { $0.servers + $0.clients } ?? [])
    if case .anotherProcess(let state) = owner, state.directories != servers.map(\.process.directory) {
      throw CommandFailure(
        "another \(ProgramName.quoting("up")) is running in \(parent), with other servers. Stop it with \(down) first.",
        status: .busy)
    }
    try Self.adoptRunning(&servers)
    layer?.didCreate([parent] + servers.map(\.process.directory))
    if !restart, servers.allSatisfy(\.isRunning) {
      let lacksDashboard =
        owner.file != nil && dashboard != nil && DashboardDirectory(dataDirectory: parent).url == nil
      for index in servers.indices { _ = servers[index].process.observe() }
      let paused = servers.filter { $0.state == .paused }
      guard paused.isEmpty else {
        let processes = paused.compactMap(\.process.process).map(String.init).joined(separator: " ")
        throw CommandFailure(
          "the cluster is already running, with \(paused.map(\.name).joined(separator: ", ")) paused. "
            + "Resume with `kill -CONT \(processes)`.", status: .busy)
      }
      throw CommandFailure(
        "the cluster is already running: all \(servers.count) servers in \(parent) are up. "
          + "Stop it with \(down), or choose another directory with --data-dir."
          + (lacksDashboard ? " Its dashboard is not running; add --restart to start it." : ""), status: .busy
      )
    }
    for server in servers where !server.isRunning { try server.checkAddressesAreFree() }
    return UpSession(
      configuration: configuration, servers: servers,
      store: try LocalStore(configuration),
      layer: layer,
      dashboard: LocalDashboard(
        address: dashboard, servers: servers, clusterArguments: cluster.arguments,
        dataDirectory: Directories.absolute(parent)),
      startArguments: cluster.arguments, owner: owner, isDetached: detach, restarts: restart && !detach)
  }

  private static func adoptRunning(_ servers: inout [LocalServer]) throws(CommandFailure) {
    for index in servers.indices {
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
        return Message.print("process \(supervisor) restarts servers that exit, and logs to \(log)")
      }
      guard waitpid(supervisor, nil, WNOHANG) == 0 else { break }
      usleep(20_000)
    }
    throw CommandFailure(
      "the cluster is running, but the process that restarts its servers failed; see \(log)")
  }
}
