internal import Glibc
internal import Host
internal import KubeObject
package import Logging
internal import MachineState
internal import Programs
internal import Supervision

/// The steps by which this machine goes down. systemd takes the last one.
package struct MachinePower {
  package static var bootID: String? {
    try? SmallFile.readText(HostIdentifierFile.bootID).filter { !$0.isWhitespace }
  }

  private let logger: Logger
  private var hasStoppedWatchdog = false

  package init(logger: Logger) { self.logger = logger }

  /// The watchdog withdraws its fencing promise when it stops. It needs the API for that, and keeps trying when
  /// this has stopped waiting. `limit` is the time for the whole shutdown, most of which belongs to the pods.
  package mutating func withdrawPromise(within limit: Duration) async {
    let deadline = ContinuousClock.now + min(limit / 6, .seconds(10))
    func systemctl(_ words: String...) async throws {
      let timeout = max(deadline - .now, .seconds(1))
      try await Program("systemctl").run(words + [MachineLayout.watchdogUnit], timeout: timeout)
    }
    guard (try? await systemctl("is-active", "--quiet")) != nil else { return }
    hasStoppedWatchdog = true
    do { try await systemctl("stop") } catch {
      logger.warning("the watchdog may reboot this machine before it is off: \(error.explanation)")
    }
  }

  /// Returns when the kubelet has stopped its pods, or at once if none runs. Throws only if the task is cancelled.
  package func stopPods(until deadline: ContinuousClock.Instant) async throws {
    let lock = open(ShutdownFile.lock, O_RDONLY | O_CLOEXEC)
    guard lock >= 0 else { return }
    defer { close(lock) }
    do { try DurableFile.write([], to: ShutdownFile.request) } catch {
      return logger.warning("the pods are left to systemd: \(error)")
    }
    while flock(lock, LOCK_EX | LOCK_NB) != 0 {
      guard ContinuousClock.now < deadline else {
        // A new file has no holder, so tern-shutdown.service does not wait once more.
        try? SmallFile.replace(ShutdownFile.lock, with: Array("0\n".utf8), mode: 0o600)
        return logger.warning("the time is up, so the machine goes off although pods still run")
      }
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  package func reboot() async throws { try await Program("systemctl").run(["reboot"]) }

  /// A battery does not wait for an inhibitor lock.
  package func powerOff() async throws {
    try await Program("systemctl").run(["poweroff", "--ignore-inhibitors"])
  }

  /// Undoes the steps before a `powerOff` that has failed. The kubelet must then be restarted.
  package func resume() async {
    try? DurableFile.remove(ShutdownFile.request)
    guard hasStoppedWatchdog else { return }
    do { try await Program("systemctl").run(["start", MachineLayout.watchdogUnit]) } catch {
      logger.warning("this node does not fence itself: \(error)")
    }
  }
}
