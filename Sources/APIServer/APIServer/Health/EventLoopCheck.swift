internal import Glibc
internal import NIOCore
internal import Synchronization

/// Gives each event loop a task, and tells a loop that is busy from one that hangs by the CPU time of its thread.
final class EventLoopCheck: Sendable {
  private struct Loop {
    var isPending = false
    /// Known once the loop has run a task.
    var cpuClock: clockid_t?
    var cpuTime = Duration.zero

    /// Returns whether the thread has run since the last call.
    mutating func readClock() -> Bool {
      var time = timespec()
      guard let cpuClock, clock_gettime(cpuClock, &time) == 0 else { return true }
      let now = Duration.seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
      return exchange(&cpuTime, with: now) < now
    }
  }

  private let eventLoops: [any EventLoop]
  private let loops: Mutex<[Loop]>

  init(_ group: any EventLoopGroup) {
    eventLoops = Array(group.makeIterator())
    loops = Mutex(Array(repeating: Loop(), count: eventLoops.count))
  }

  /// Returns what has become of the check, and begins the next if it has passed.
  func advance() -> Fitness.Progress {
    let haveRun = loops.withLock { loops in
      loops.indices.filter { loops[$0].isPending }.map { loops[$0].readClock() }
    }
    guard haveRun.isEmpty else { return haveRun.contains(false) ? .stuck : .advancing }
    for (index, eventLoop) in eventLoops.enumerated() {
      loops.withLock {
        $0[index].isPending = true
        _ = $0[index].readClock()
      }
      eventLoop.execute {
        var clock = clockid_t()
        let loop = Loop(cpuClock: pthread_getcpuclockid(pthread_self(), &clock) == 0 ? clock : nil)
        self.loops.withLock { $0[index] = loop }
      }
    }
    return .passed
  }
}
