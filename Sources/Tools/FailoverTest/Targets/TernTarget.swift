import ClusterControl
import EtcdClient
import Glibc
import Host
import StoreConfiguration

/// The cluster that `tern up` or `tern master` runs on this machine.
struct TernTarget: TargetCluster {
  let title = "tern"
  let allowsFrequentPings = true
  /// Its endpoints are in the order of the configured members.
  let store: StoreAccess
  private let cluster: ClusterConfiguration
  private let selection: ClusterSelection
  /// Those that were restarted here, and so are this process's children.
  private var children: [String: ServerProcess] = [:]

  init(_ selection: ClusterSelection, store: StoreAccess, faults: [Fault]) throws {
    self.store = store
    self.selection = selection
    cluster = try selection.load()
    // A member that is only frozen is not started again, so root leaves no files.
    if geteuid() == 0, faults.contains(where: { $0 != .stop }) {
      try DataOwnership(selection, cluster).checkCanStartServers()
    }
    for member in cluster.members {
      try DirectoryLock.checkReadable(directory(of: member.name))
      guard let process = process(of: member.name), kill(process, 0) != 0, errno == EPERM else { continue }
      throw CommandFailure(
        "cannot kill member \(member.name), which runs as another user. Run this as that user (with sudo, if it is root)."
      )
    }
    for member in cluster.members where process(of: member.name) == nil {
      throw CommandFailure(
        "member \(member.name) is not running on this machine: "
          + "no process has locked \(directory(of: member.name)). "
          + "Start the cluster with \(ProgramName.quoting("up --detach")), using the same --config and --data-dir."
      )
    }
  }

  var members: [(name: String, endpoint: Endpoint)] {
    zip(cluster.members, store.endpoints).map { ($0.name, $1) }
  }

  func process(of member: String) -> Int32? {
    DirectoryLock.holder(of: directory(of: member))
  }

  func logFile(of member: String) -> String {
    ServerProcess(name: member, directory: directory(of: member)).logFile
  }

  mutating func restart(_ member: String) throws {
    _ = children[member]?.reap()
    var process = ServerProcess(name: member, directory: directory(of: member))
    try process.start(selection.arguments)
    children[member] = process
  }

  private func directory(of name: String) -> String {
    guard let member = cluster.members.first(where: { $0.name == name }) else { return name }
    return selection.dataDirectory(of: member, in: cluster)
  }
}
