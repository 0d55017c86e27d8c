import Console
import Glibc
package import Host
import Primitives
package import StoreConfiguration

/// `tern down`: stops the processes that `tern up` started.
package enum ClusterShutdown {
  /// The masters wait at most this long for the other servers to stop. They stop last, because an API server
  /// finishes its requests before it exits, and those need the store.
  package static let mastersDelaySeconds = 5

  /// Returns the cluster's data directory.
  package static func run(_ cluster: ClusterSelection) throws(CommandFailure) -> String {
    let configuration: ClusterConfiguration
    do {
      configuration = try cluster.load()
    } catch {
      throw CommandFailure(
        "\(error.description)\nNothing was stopped, because the file says where the cluster is. Correct it first.",
        status: error.status)
    }
    let directory = cluster.dataDirectory(of: configuration)
    guard let (state, isForeground) = try UpStateFile.read(in: directory) else {
      try checkIsRightDirectory(cluster, configuration)
      Message.print(
        "nothing to stop: found no cluster started by \(ProgramName.quoting("up")) in \(directory)")
      return directory
    }
    if isForeground {
      try terminate(state.process)
      guard waitUntil({ (try? UpStateFile.read(in: directory))?.isForeground != true }) else {
        throw CommandFailure(
          "\(ProgramName.quoting("up")) (process \(state.process)) did not stop in time. "
            + "Press Ctrl-C in its terminal, or kill it.")
      }
      Message.print("stopped \(ProgramName.quoting("up")) and its \(state.directories.count) servers")
      // An `up --detach` that is interrupted stops only the servers that it has started.
      guard state.directories.contains(where: { DirectoryLock.holder(of: $0) != nil }) else {
        return directory
      }
    }
    let dashboard = DashboardDirectory(dataDirectory: Directories.absolute(directory))
    // A member may be named "dashboard".
    if !state.directories.contains(dashboard.path) { dashboard.stopDashboard() }
    try stopMembers(in: state.directories)
    unlink(UpState.file(in: directory))
    return directory
  }

  /// It is no error to stop a cluster that has stopped already, or that is configured here and has never run. In
  /// any other directory, success would make the user believe that the cluster has stopped.
  private static func checkIsRightDirectory(
    _ cluster: ClusterSelection, _ configuration: ClusterConfiguration
  )
    throws(CommandFailure)
  {
    let members = configuration.members
    let keyspaces = members.map { cluster.dataDirectory(of: $0, in: configuration) + "/keyspace" }
    guard keyspaces.allSatisfy({ access($0, F_OK) != 0 }) else { return }
    let busy = members.map(\.client).first { ListeningPorts.isInUse(host: $0.host, port: $0.port) }
    guard busy != nil || !cluster.hasFile else { return }
    let directory = cluster.dataDirectory(of: configuration)
    let path = directory.hasPrefix("/") ? directory : "\(Directories.absolute("."))/\(directory)"
    let listener = busy.map { ", but a server listens on \($0)" } ?? ""
    throw CommandFailure(
      "nothing was stopped: there is no cluster in \(path)\(listener). Run \(ProgramName.quoting("down")) in the directory where "
        + "you ran \(ProgramName.quoting("up")), or pass that cluster's --config and --data-dir."
        + (busy == nil
          ? "" : " If you have deleted its data, kill the processes that `ss -ltnp` shows at its ports."))
  }

  private static func terminate(_ process: Int32) throws(CommandFailure) {
    guard kill(process, SIGTERM) == 0 || errno == ESRCH else {
      throw CommandFailure(
        "cannot stop process \(process): \(errnoText(errno)). "
          + "Run the command as the user who started the cluster.")
    }
    // A paused process handles the signal only after it is resumed.
    kill(process, SIGCONT)
  }

  private static func stopMembers(in directories: [String]) throws(CommandFailure) {
    for directory in directories { try DirectoryLock.checkReadable(directory) }
    // Only a master has a keyspace.
    let masters = directories.filter { access($0 + "/keyspace", F_OK) == 0 }
    let others = directories.filter { !masters.contains($0) }
    var stopped = try terminateHolders(of: others)
    _ = waitUntil(seconds: mastersDelaySeconds) { others.allSatisfy { DirectoryLock.holder(of: $0) == nil } }
    stopped += try terminateHolders(of: masters)
    let isClean = waitUntil { directories.allSatisfy { DirectoryLock.holder(of: $0) == nil } }
    if !isClean {
      for directory in directories {
        guard let holder = DirectoryLock.holder(of: directory) else { continue }
        kill(holder, SIGKILL)
        Message.print("killed process \(holder) (\(directory)), which did not stop in time")
      }
    }
    Message.print(
      stopped == 0 ? "no servers were running" : "stopped \(stopped) server\(stopped == 1 ? "" : "s")")
  }

  /// Returns how many there were.
  private static func terminateHolders(of directories: [String]) throws(CommandFailure) -> Int {
    let holders = directories.compactMap { DirectoryLock.holder(of: $0) }
    for holder in holders { try terminate(holder) }
    return holders.count
  }

  /// The default is a little longer than `tern up` itself waits for its members.
  private static func waitUntil(seconds: Int = 20, _ isTrue: () -> Bool) -> Bool {
    for _ in 0..<seconds * 50 {
      if isTrue() { return true }
      usleep(20_000)
    }
    return isTrue()
  }
}
