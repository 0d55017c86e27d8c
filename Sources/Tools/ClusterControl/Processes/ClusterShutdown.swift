import Glibc
package import Host

/// `tern down`: stops the processes that `tern up` started.
package enum ClusterShutdown {
  /// The masters wait at most this long for the other servers to stop. They stop last, because an API server
  /// finishes its requests before it exits, and those need the store.
  package static let mastersDelaySeconds = 5

  package static func run(dataDirectory directory: String) throws(CommandFailure) {
    guard let (state, isForeground) = try UpStateFile.read(in: directory) else {
      StandardOutput.print("nothing to stop: found no cluster started by `tern up` in \(directory)")
      return
    }
    if isForeground {
      try terminate(state.process)
      guard waitUntil({ (try? UpStateFile.read(in: directory))?.isForeground != true }) else {
        throw CommandFailure(
          "`tern up` (process \(state.process)) did not stop in time. "
            + "Press Ctrl-C in its terminal, or kill it.")
      }
      StandardOutput.print("stopped `tern up` and its \(state.directories.count) servers")
      // An `up --detach` that is interrupted stops only the servers that it has started.
      guard state.directories.contains(where: { DirectoryLock.holder(of: $0) != nil }) else { return }
    }
    let dashboard = DashboardDirectory(dataDirectory: Directories.absolute(directory))
    // A member may be named "dashboard".
    if !state.directories.contains(dashboard.path) { dashboard.stopDashboard() }
    try stopMembers(in: state.directories)
    unlink(UpState.file(in: directory))
  }

  private static func terminate(_ process: Int32) throws(CommandFailure) {
    guard kill(process, SIGTERM) == 0 || errno == ESRCH else {
      throw CommandFailure(
        "cannot stop process \(process): \(String(cString: strerror(errno))). "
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
        StandardOutput.print("killed process \(holder) (\(directory)), which did not stop in time")
      }
    }
    StandardOutput.print(stopped == 0 ? "no servers were running" : "stopped \(stopped) servers")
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
