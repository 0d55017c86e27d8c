import Glibc
import Synchronization

/// Tells the supervisor of this process that none of its threads hangs.
///
/// Each thread or loop that must stay responsive holds a `Pulse`, and beats it every `interval`. When all have beaten,
/// a byte goes into the supervisor's pipe. So one that is stuck silences the whole process.
package final class Heartbeat: Sendable {
  /// It counts for as long as it exists, unless it is suspended.
  package final class Pulse: Sendable {
    private let heartbeat: Heartbeat

    fileprivate init(_ heartbeat: Heartbeat) {
      self.heartbeat = heartbeat
      heartbeat.hasBeaten.withLock { $0[ObjectIdentifier(self)] = false }
    }

    deinit { suspend() }

    /// It does not count until its next beat.
    package func suspend() { heartbeat.hasBeaten.withLock { $0[ObjectIdentifier(self)] = nil } }

    package func beat() { heartbeat.note(ObjectIdentifier(self)) }
  }

  package static let interval = Duration.seconds(1)

  /// Nil unless a supervisor listens. That passes its pipe as descriptor 3, and marks it by making itself the owner
  /// (`F_SETOWN`). Unlike a variable of the environment, the mark cannot mislead a later descendant.
  package static let process: Heartbeat? = {
    let (descriptor, parent): (Int32, pid_t) = (3, getppid())
    guard parent > 0, fcntl(descriptor, F_GETOWN) == parent else { return nil }
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    // A process may outlive its supervisor.
    Signals.ignoreBrokenPipes()
    return Heartbeat(descriptor: descriptor)
  }()

  private let descriptor: Int32
  /// For each pulse, since the last byte.
  private let hasBeaten = Mutex<[ObjectIdentifier: Bool]>([:])

  /// The descriptor must not block.
  package init(descriptor: Int32) { self.descriptor = descriptor }

  /// Starts the process's first pulse, which shows that Swift's global executor runs tasks.
  package static func start() {
    guard let pulse = process?.makePulse() else { return }
    Task.detached {
      repeat { pulse.beat() } while await Task.nextRound(of: interval)
    }
  }

  package func makePulse() -> Pulse { Pulse(self) }

  private func note(_ pulse: ObjectIdentifier) {
    let isComplete = hasBeaten.withLock { pulses in
      pulses[pulse] = true
      guard !pulses.values.contains(false) else { return false }
      pulses = pulses.mapValues { _ in false }
      return true
    }
    var byte: UInt8 = 0
    if isComplete { _ = write(descriptor, &byte, 1) }
  }
}
