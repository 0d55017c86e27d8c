internal import NIOCore

/// The consensus loop's timers. It is confined to that event loop.
///
/// Invariant: at most one task is scheduled for each name.
final class LoopTimers {
  enum Name: Int, CaseIterable {
    /// Raft's next deadline, or that of the leases.
    case raft
    /// Expires requests, and collects the applier's results that did not wake the loop.
    case sweep
    case membershipTick, reconfiguration, readiness, removal, delayedApply
  }

  /// Called with the nanoseconds by which the timer is late.
  var onFire: ((Name, _ lateness: UInt64) -> Void)?
  private let eventLoop: any EventLoop
  private var tasks: [(due: NIODeadline, task: Scheduled<Void>)?] = Name.allCases.map { _ in nil }

  init(eventLoop: any EventLoop) {
    self.eventLoop = eventLoop
  }

  func due(_ name: Name) -> NIODeadline? { tasks[name.rawValue]?.due }

  /// Sets the timer, unless it fires sooner anyway. Most deadlines move later, and an early call does no harm.
  func set(_ name: Name, at deadline: NIODeadline) {
    guard deadline < due(name) ?? .distantFuture, onFire != nil else { return }
    tasks[name.rawValue]?.task.cancel()
    let expected = max(deadline, eventLoop.now)
    let task = eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { [self] in
      tasks[name.rawValue] = nil
      onFire?(name, UInt64(clamping: (eventLoop.now - expected).nanoseconds))
    }
    tasks[name.rawValue] = (deadline, task)
  }

  /// Sets the timer, unless it is set.
  func set(_ name: Name, in delay: TimeAmount) {
    if due(name) == nil { set(name, at: eventLoop.now + delay) }
  }

  func stop() {
    onFire = nil
    for at in tasks.indices { tasks[at].take()?.task.cancel() }
  }
}
