internal import Programs

/// The systemd unit that runs `tern machine`.
package enum MachineUnit {
  /// A little more than its `TimeoutStopSec`.
  package static let stopTimeout = Duration.seconds(320)
  /// systemd allows a start 90 s by default.
  package static let restartTimeout = stopTimeout + .seconds(90)

  /// Starts it unless it runs, and has it start at each boot.
  package static func enable() async throws {
    try await Program("systemctl").run(["enable", "--now", MachineLayout.unit])
  }

  /// Unlike `enable`, it changes nothing about the next boot.
  package static func start() async throws {
    try await Program("systemctl").run(["start", MachineLayout.unit])
  }

  /// Returns when it has stopped. Containers keep running.
  package static func disable() async throws {
    try await Program("systemctl").run(["disable", "--now", MachineLayout.unit], timeout: stopTimeout)
  }

  /// As `disable`, but it starts again at the next boot.
  package static func stop() async throws {
    try await Program("systemctl").run(["stop", MachineLayout.unit], timeout: stopTimeout)
  }

  /// Whether systemd says that it does not start at the next boot.
  package static func isDisabled() async -> Bool {
    do throws(Program.Failure) {
      try await Program("systemctl").run(["is-enabled", "--quiet", MachineLayout.unit], timeout: .seconds(3))
      return false
    } catch {
      return error.exitCode == 1
    }
  }

  /// Throws if systemd does not say, as on a machine that is overloaded.
  package static func isActive() async throws -> Bool {
    do throws(Program.Failure) {
      try await Program("systemctl").run(["is-active", "--quiet", MachineLayout.unit])
      return true
    } catch {
      // "Not active" and "no such unit" in systemctl(1).
      guard error.exitCode == 3 || error.exitCode == 4 else { throw error }
      return false
    }
  }
}
