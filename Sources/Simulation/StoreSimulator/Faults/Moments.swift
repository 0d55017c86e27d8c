/// A point in a member's work that a fault can wait for.
enum FaultMoment: CaseIterable {
  case start, write, election, vote, leadership, commit, checkpoint, snapshot, membership
}

/// The faults that wait for a `FaultMoment`.
final class Moments {
  private struct Waiter {
    let number: Int
    let moment: FaultMoment?
    let machine: Int?
    let action: () -> Void
  }

  private let timeline: Timeline
  private var waiters: [Waiter] = []
  private var count = 0

  init(on timeline: Timeline) {
    self.timeline = timeline
  }

  /// Runs `action` once, in an event of its own: after the moment, or after `timeout` nanoseconds. Without a `host`,
  /// any member's moment counts.
  func wait(
    for moment: FaultMoment?, at host: SimulatedMember?, timeout: UInt64, _ action: @escaping () -> Void
  ) {
    count += 1
    waiters.append(Waiter(number: count, moment: moment, machine: host?.process.machine, action: action))
    timeline.plan(after: timeout) { [self, count] in wake { $0.number == count } }
  }

  func noticed(_ moment: FaultMoment, on machine: Int) {
    if !waiters.isEmpty { wake { $0.moment == moment && ($0.machine ?? machine) == machine } }
  }

  func wakeAll() {
    wake { _ in true }
  }

  private func wake(where isDue: (Waiter) -> Bool) {
    for waiter in waiters where isDue(waiter) { timeline.plan(after: 0, waiter.action) }
    waiters.removeAll(where: isDue)
  }
}
