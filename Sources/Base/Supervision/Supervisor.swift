internal import Glibc
internal import Host

/// Keeps components running as child processes. This has the loop, and a conforming type the decisions.
///
/// Each turn of the loop waits, reports the exits, kills what hangs, calls `inspect`, and starts the components that are due.
package protocol Supervisor {
  associatedtype Component: RawRepresentable<String> & Equatable

  var children: ChildProcesses<Component> { get set }

  /// The component is due. This must start, postpone or remove it.
  mutating func start(_ component: Component)
  /// Its next start is scheduled already.
  mutating func handle(_ exit: ChildProcesses<Component>.Exit)
  /// Returns false to end the loop.
  mutating func inspect() -> Bool

  /// When `inspect` is due even if nothing happens.
  var nextInspection: Duration? { get }
  /// A descriptor that causes a turn for as long as it is readable.
  var input: Int32? { get }
  /// SIGUSR1 has come.
  mutating func notified()
  /// The component was killed because it hung. Its exit follows.
  mutating func hung(_ component: Component)
}

extension Supervisor {
  package var nextInspection: Duration? { nil }
  package var input: Int32? { nil }
  package mutating func notified() {}
  package mutating func hung(_ component: Component) {}

  /// Blocks the calling thread, to which the children's lives are tied, and leaves them running. Returns SIGTERM or
  /// SIGINT if that has ended the loop, and nil if `inspect` has.
  package mutating func supervise() -> Int32? {
    // A supervisor may have one of its own.
    let pulse = Heartbeat.process?.makePulse()
    while true {
      pulse?.beat()
      let nextBeat = pulse.map { _ in Clocks.uptime + Heartbeat.interval }
      let deadlines = [children.schedule.nextStart, children.nextCheck, nextInspection, nextBeat]
      let signals = children.wait(until: deadlines.compactMap(\.self).min(), orFor: input)
      if signals.contains(SIGUSR1) { notified() }
      if let request = signals.first(where: asksToStop) { return request }
      for exit in children.reap() { handle(exit) }
      for component in children.killHanging() { hung(component) }
      guard inspect() else { return nil }
      for component in children.schedule.due(at: Clocks.uptime) { start(component) }
    }
  }
}

func asksToStop(_ signal: Int32) -> Bool { signal == SIGTERM || signal == SIGINT }
