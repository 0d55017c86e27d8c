import Glibc
package import Host

/// `tern down`: stops the processes that `tern up` started.
package enum ClusterShutdown {
  package static func run(dataDirectory directory: String) throws(CommandFailure) {
    guard let (state, isForeground) = UpStateFile.read(in: directory) else {
      StandardOutput.print("nothing to stop: found no cluster started by `tern up` in \(directory)")
      return
    }
    if isForeground {
      kill(state.process, SIGTERM)
      guard waitUntil({ UpStateFile.read(in: directory)?.isForeground != true }) else {
        throw CommandFailure(
          "`tern up` (process \(state.process)) did not stop in time. "
            + "Press Ctrl-C in its terminal, or kill it.")
      }
      StandardOutput.print("stopped `tern up` and its \(state.directories.count) servers")
      return
    }
    stopMembers(in: state.directories)
    unlink(UpState.file(in: directory))
  }

  private static func stopMembers(in directories: [String]) {
    var stopped = 0
    for directory in directories {
      guard let holder = DirectoryLock.holder(of: directory) else { continue }
      kill(holder, SIGTERM)
      // A paused process handles the signal only after it is resumed.
      kill(holder, SIGCONT)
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
