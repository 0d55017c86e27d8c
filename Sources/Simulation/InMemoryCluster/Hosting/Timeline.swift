internal import HeapModule

/// The virtual clock and all that is going to happen. Actions of one instant run in the order in which they were
/// scheduled, so that a seed leads to one history and no other.
final class Timeline {
  private final class Entry: Comparable {
    /// In nanoseconds, which compare much faster than a `Duration` does without optimisation.
    let time: Int64
    let sequence: Int
    let action: () -> Void

    init(time: Int64, sequence: Int, action: @escaping () -> Void) {
      self.time = time
      self.sequence = sequence
      self.action = action
    }

    static func < (one: Entry, other: Entry) -> Bool {
      one.time != other.time ? one.time < other.time : one.sequence < other.sequence
    }

    static func == (one: Entry, other: Entry) -> Bool { one === other }
  }

  private(set) var now = Duration.zero
  private var sequence = 0
  private var entries = Heap<Entry>()

  /// A time in the past counts as now.
  func schedule(at time: Duration, _ action: @escaping () -> Void) {
    sequence += 1
    entries.insert(Entry(time: Self.nanoseconds(max(time, now)), sequence: sequence, action: action))
  }

  /// Runs the next action if it is due by `end`, and returns whether there was one.
  func step(until end: Duration) -> Bool {
    guard let next = entries.min, next.time <= Self.nanoseconds(end) else { return false }
    entries.removeMin()
    now = max(now, .nanoseconds(next.time))
    next.action()
    return true
  }

  func skip(to time: Duration) { now = max(now, time) }

  /// Rounds up, so that no action runs early. Times beyond a century all count as the same.
  private static func nanoseconds(_ time: Duration) -> Int64 {
    let (seconds, attoseconds) = time.components
    return min(seconds, 4_000_000_000) * 1_000_000_000 + (attoseconds + 999_999_999) / 1_000_000_000
  }
}
