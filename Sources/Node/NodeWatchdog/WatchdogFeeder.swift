internal import Glibc
internal import SelfFencing
internal import Synchronization

/// Pings the witnesses of one promise, and feeds the watchdog. Its thread waits for no log, disk or API server.
final class WatchdogFeeder: Sendable {
  private static let periodMicroseconds: UInt32 = 500_000

  /// The task that talks to the API shares it. Only `run` calls `didFeed`, and no system call is made under the lock.
  let keeper: Mutex<PromiseKeeper>
  private let device: WatchdogDevice
  private let sockets: [FencingSocket]

  init(_ keeper: PromiseKeeper, device: WatchdogDevice, sockets: [FencingSocket]) {
    self.keeper = Mutex(keeper)
    self.device = device
    self.sockets = sockets
  }

  var state: PromiseKeeper { keeper.withLock { $0 } }

  /// Blocks until the promise is released.
  func run() {
    // If the kernel refuses this, the unit's CPU weight remains.
    var parameters = sched_param()
    parameters.sched_priority = 1
    _ = pthread_setschedparam(pthread_self(), SCHED_RR, &parameters)
    while !state.isReleased {
      let challenge = state.challenge
      for socket in sockets { socket.ping(challenge) }
      usleep(Self.periodMicroseconds)
      for socket in sockets where socket.takeReply(to: challenge) {
        keeper.withLock { $0.confirm(challenge) }
      }
      guard state.mayFeed else { continue }
      device.feed()
      keeper.withLock { $0.didFeed() }
    }
  }
}
