package import ClusterControl
import Configuration
import Host

/// `tern up`: runs all servers of a cluster as child processes.
package enum ClusterStartup {
  /// Returns when the cluster has been stopped or, with `detach`, as soon as it is ready.
  package static func run(_ cluster: ClusterSelection, detach: Bool) throws {
    Signals.ignoreBrokenPipes()
    let configuration = try cluster.load()
    let parent = cluster.dataDirectory(of: configuration)
    let members = try configuration.members.map { member in
      let directory = cluster.dataDirectory(of: member, in: configuration)
      try prepare(directory)
      return ServerProcess(name: member.name, directory: Directories.absolute(directory))
    }
    try Directories.create(parent)
    let file = try UpStateFile(in: parent)
    let apiServers = try configuration.kubernetes.map { kubernetes in
      try APIServerGroup(kubernetes, stores: configuration.members, directory: Directories.absolute(parent))
    }
    for server in apiServers?.processes ?? [] { try prepare(server.directory) }
    let session = UpSession(
      configuration: configuration, members: members, apiServers: apiServers,
      startArguments: cluster.arguments, file: file,
      downHint: (["tern down"] + cluster.arguments).joined(separator: " "), isDetached: detach)
    guard session.run() else { throw CommandFailure() }
  }

  /// Creates a server's directory, and checks that no process is using it.
  private static func prepare(_ directory: String) throws(CommandFailure) {
    try Directories.create(directory)
    guard let holder = DirectoryLock.holder(of: directory) else { return }
    throw CommandFailure(
      "the cluster is already running: \(directory) is in use by process \(holder). "
        + "Stop it with `tern down`, or choose another directory with --data-dir.", status: .busy)
  }
}
