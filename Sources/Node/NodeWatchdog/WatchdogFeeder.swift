internal import Glibc
internal import KubeTypes
internal import SelfFencing
internal import Synchronization

/// Pings the witnesses of one promise, and feeds the watchdog. Its thread waits for no log, disk or API server.
final class WatchdogFeeder: Sendable {
  private static let periodMicroseconds: UInt32 = 500_000

  /// The tasks that talk to the API share it. Only `run` calls `didFeed`, and no system call is made under the lock.
  private let shared: Mutex<PromiseState>
  private let device: WatchdogDevice
  private let sockets: [FencingSocket]

  init(_ state: PromiseState, device: WatchdogDevice, sockets: [FencingSocket]) {
    shared = Mutex(state)
    self.device = device
    self.sockets = sockets
  }

  var state: PromiseState { shared.withLock { $0 } }

  func withdraw() { shared.withLock { $0.withdraw() } }

  func observe(_ node: Node?, challenge: UInt64) -> Node? {
    shared.withLock { $0.observe(node, challenge: challenge) }
  }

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
        shared.withLock { $0.confirm(challenge) }
      }
      guard state.mayFeed else { continue }
      device.feed()
      shared.withLock { $0.didFeed() }
    }
  }
}
