internal import Timing

/// Decides when each component is started. Times are on a monotonic clock.
package struct RestartSchedule<Component: Equatable> {
  private enum State {
    case waiting(until: Duration)
    case running(process: Int32, since: Duration)
  }

  private struct Entry {
    let component: Component
    var state = State.waiting(until: .zero)
    var delay = Duration.zero
  }

  private static var backoff: Backoff { Backoff(initial: .milliseconds(100), maximum: .seconds(5)) }
  /// A process that ran this long was not in a crash loop.
  private static var stableTime: Duration { .seconds(10) }

  private var entries: [Entry]

  init(_ components: [Component]) { entries = components.map { Entry(component: $0) } }

  var processes: [Int32] {
    entries.compactMap { if case .running(let process, _) = $0.state { process } else { nil } }
  }

  package func process(of component: Component) -> Int32? {
    guard case .running(let process, _)? = entries.first(where: { $0.component == component })?.state else {
      return nil
    }
    return process
  }

  package var nextStart: Duration? {
    entries.compactMap { if case .waiting(let time) = $0.state { time } else { nil } }.min()
  }

  package func due(at now: Duration) -> [Component] {
    entries.filter { if case .waiting(let time) = $0.state { time <= now } else { false } }.map(\.component)
  }

  mutating func started(_ component: Component, as process: Int32, at now: Duration) {
    for index in entries.indices where entries[index].component == component {
      entries[index].state = .running(process: process, since: now)
    }
  }

  /// Moves the next start of a component that is not running.
  package mutating func postpone(_ component: Component, until time: Duration) {
    for index in entries.indices where entries[index].component == component {
      if case .waiting = entries[index].state { entries[index].state = .waiting(until: time) }
    }
  }

  /// Returns the component and the delay before its next start, or nil if the process is not one of them.
  @discardableResult
  mutating func exited(_ process: Int32, at now: Duration) -> (component: Component, delay: Duration)? {
    for index in entries.indices {
      guard case .running(process, let since) = entries[index].state else { continue }
      let previous = now - since < Self.stableTime ? entries[index].delay : .zero
      let delay = Self.backoff.delay(after: previous)
      entries[index].delay = delay
      entries[index].state = .waiting(until: now + delay)
      return (entries[index].component, delay)
    }
    return nil
  }
}
