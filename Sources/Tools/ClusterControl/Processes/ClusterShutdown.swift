import Glibc
package import Host

/// `tern down`: stops the processes that `tern up` started.
package enum ClusterShutdown {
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
    var stopped = 0
    for directory in directories {
      guard let holder = DirectoryLock.holder(of: directory) else { continue }
      try terminate(holder)
      stopped += 1
    }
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

  /// Looks for 20 seconds at most, a little longer than `tern up` itself waits for its members.
  private static func waitUntil(_ isTrue: () -> Bool) -> Bool {
    for _ in 0..<1000 {
      if isTrue() { return true }
      usleep(20_000)
    }
    return isTrue()
  }
}
