import ClusterControl
import EtcdClient
import Glibc
import Host
import NIOCore
import StoreAdministration
import StoreConfiguration

/// The cluster that `tern up` or `tern master` runs, with at least one member on this machine.
struct TernTarget: TargetCluster {
  let title = "tern"
  let allowsFrequentPings = true
  /// Its endpoints are in the order of the configured members.
  let store: StoreAccess
  private(set) var remoteMembers: [String] = []
  private let cluster: ClusterConfiguration
  private let selection: ClusterSelection
  /// Those that were restarted here, and so are this process's children.
  private var children: [String: ServerProcess] = [:]

  init(_ selection: ClusterSelection, store: StoreAccess) throws {
    self.store = store
    self.selection = selection
    cluster = try selection.load()
    remoteMembers = cluster.members.filter { member in
      let address = member.peerURLs[0].address
      // A member on loopback may have lost its directory, or never have been started.
      let isUnstarted = address.isLoopback && !ListeningPorts.isInUse(host: address.host, port: address.port)
      return access(directory(of: member.name), F_OK) != 0 && errno == ENOENT && !isUnstarted
    }.map(\.name)
  }

  /// Starts the members that are down and resumes those that are paused, unless the test is refused.
  func prepare(for faults: [Fault], log: (String) -> Void) async throws {
    // A member that is only frozen is not started again, so root leaves no files.
    let restarts = faults.contains { $0 != .stop }
    if geteuid() == 0, restarts { try DataOwnership(selection, cluster).checkCanStartServers() }
    let local = cluster.members.filter { !remoteMembers.contains($0.name) }
    var revival = try Revival(local.map { (server($0.name), [$0.client, $0.peer, $0.metrics]) })
    guard revival.down.count < local.count else {
      throw CommandFailure(
        "the cluster is not running on this machine: no member has locked its directory in "
          + "\(selection.dataDirectory(of: cluster)). Start it with \(ProgramName.quoting("up --detach")). If it is running, "
          + "run this where one of its members was started, with the same --config and --data-dir.")
    }
    guard cluster.members.count >= 3 else {
      throw CommandFailure(
        "a failover needs three members or more, and \(selection.source) has \(cluster.members.count). "
          + "See cluster.conf.example.", status: .configuration)
    }
    guard remoteMembers.isEmpty || !restarts else {
      throw CommandFailure(
        "this machine has no process or directory of \(remoteMembers.joined(separator: " and ")). On a cluster of "
          + "several hosts, add `--mode stop`: it makes this host's member the leader, and freezes it. For other "
          + "faults, stop the leader on its own host while \(ProgramName.quoting("top")) shows the failover.")
    }
    try await awaitListener(among: local, log: log)
    // A member that has been removed, but is still in the file, would never become ready.
    let replies = await StoreIdentity.ask(store, timeout: .seconds(2)) { !$0.memberURLs.isEmpty }
    if let listed = replies.first(where: { !$0.memberURLs.isEmpty && !$0.lacksLeader })?.memberURLs.keys {
      try checkMembers(are: listed.sorted())
    }
    if !revival.down.isEmpty { try DataOwnership(selection, cluster).checkCanStartServers() }
    try await revival.run(log: log) { try $0.start(selection.arguments) }
  }

  /// A member locks its directory first, and listens only once it has opened its data, which takes long for a large
  /// store.
  private func awaitListener(among local: [MemberConfiguration], log: (String) -> Void) async throws {
    var nextNotice = ContinuousClock.now + .seconds(2)
    while !local.contains(where: { ListeningPorts.isInUse(host: $0.client.host, port: $0.client.port) }) {
      let listensElsewhere = local.contains { member in
        let ports = process(of: member.name).flatMap(ListeningPorts.of(process:)) ?? []
        return !ports.isSubset(
          of: (member.listenClientURLs + member.listenPeerURLs + member.listenMetricsURLs).map(\.address.port)
        )
      }
      guard !listensElsewhere else {
        throw CommandFailure(
          "the members are running, but not at the addresses of \(selection.source). If you have changed those, "
            + "run \(ProgramName.quoting("down")) and start the cluster again.")
      }
      // A paused member would keep this waiting for ever.
      guard let opening = local.first(where: { isRunning($0.name) }) else {
        throw CommandFailure(
          "no member on this machine has begun to listen for clients. \(logFile(of: local[0].name)) says why."
        )
      }
      if ContinuousClock.now >= nextNotice {
        log("waiting for \(opening.name) to open its data; see \(logFile(of: opening.name))")
        nextNotice += .seconds(10)
      }
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  private func isRunning(_ member: String) -> Bool {
    var server = server(member)
    _ = server.observe()
    return if case .running = server.state { true } else { false }
  }

  var members: [(name: String, endpoint: Endpoint)] {
    zip(cluster.members, store.endpoints).map { ($0.name, $1) }
  }

  func process(of member: String) -> Int32? {
    DirectoryLock.holder(of: directory(of: member))
  }

  func logFile(of member: String) -> String { server(member).logFile }

  mutating func restart(_ member: String) throws {
    _ = children[member]?.reap()
    var process = server(member)
    try process.start(selection.arguments)
    children[member] = process
  }

  private func server(_ name: String) -> ServerProcess {
    ServerProcess(name: name, directory: directory(of: name))
  }

  private func directory(of name: String) -> String {
    guard let member = cluster.members.first(where: { $0.name == name }) else { return name }
    return selection.dataDirectory(of: member, in: cluster)
  }
}
