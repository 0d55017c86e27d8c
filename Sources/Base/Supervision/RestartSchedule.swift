internal import Timing

/// Decides when each component is started. Times are on a monotonic clock.
package struct RestartSchedule<Component: Equatable> {
  /// Invariant: it has either a process or a due time.
  private struct Entry {
    let component: Component
    var process: Int32?
    var timer: RestartTimer
  }

  private var entries: [Entry]

  /// All components are due at once.
  init(_ components: [Component]) {
    var timer = RestartTimer(Backoff(initial: .milliseconds(100), maximum: .seconds(5)))
    timer.dueTime = .zero
    entries = components.map { Entry(component: $0, timer: timer) }
  }

  // A key path into a generic type would be instantiated at each call.
  var processes: [Int32] { entries.compactMap { $0.process } }

  package func process(of component: Component) -> Int32? {
    entries.first { $0.component == component }?.process
  }

  var nextStart: Duration? { entries.compactMap { $0.timer.dueTime }.min() }

  func due(at now: Duration) -> [Component] {
    entries.filter { $0.timer.isDue(at: now) }.map { $0.component }
  }

  mutating func started(_ component: Component, as process: Int32, at now: Duration) {
    for index in entries.indices where entries[index].component == component {
      entries[index].process = process
      entries[index].timer.started(at: now)
    }
  }

  /// Moves the next start of a component that is not running.
  package mutating func postpone(_ component: Component, until time: Duration) {
    for index in entries.indices where entries[index].component == component {
      if entries[index].process == nil { entries[index].timer.dueTime = time }
    }
  }

  /// Forgets a component that is not running, so that it is never started again.
  package mutating func remove(_ component: Component) {
    precondition(process(of: component) == nil, "a running process must be reaped")
    entries.removeAll { $0.component == component }
  }

  /// Returns the component and the delay before its next start, or nil if the process is not one of them.
  @discardableResult
  mutating func exited(_ process: Int32, at now: Duration) -> (component: Component, delay: Duration)? {
    guard let index = entries.firstIndex(where: { $0.process == process }) else { return nil }
    entries[index].process = nil
    let delay = entries[index].timer.exited(at: now)
    return (entries[index].component, delay)
  }
}
