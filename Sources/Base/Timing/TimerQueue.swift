public import HeapModule

/// Values that become due at a deadline. It reads no clock: the caller passes the time.
///
/// Timers with the same deadline fire in the order in which they were set, so that a seed replays.
/// The type is public and inlinable so that the heap is specialized for each caller's values.
public struct TimerQueue<Value: Sendable>: Sendable {
  @usableFromInline
  struct Timer: Comparable, Sendable {
    @usableFromInline let deadline: Duration
    @usableFromInline let sequence: UInt64
    @usableFromInline let value: Value

    @inlinable
    init(deadline: Duration, sequence: UInt64, value: Value) {
      self.deadline = deadline
      self.sequence = sequence
      self.value = value
    }

    @inlinable
    static func == (one: Timer, other: Timer) -> Bool { one.sequence == other.sequence }

    @inlinable
    static func < (one: Timer, other: Timer) -> Bool {
      one.deadline == other.deadline ? one.sequence < other.sequence : one.deadline < other.deadline
    }
  }

  @usableFromInline var timers: Heap<Timer>
  @usableFromInline var nextSequence: UInt64

  @inlinable
  public init() {
    timers = Heap()
    nextSequence = 0
  }

  /// The earliest deadline, or nil if no timer is set.
  @inlinable
  public var nextDeadline: Duration? { timers.min?.deadline }

  @inlinable
  public mutating func insert(_ value: Value, at deadline: Duration) {
    timers.insert(Timer(deadline: deadline, sequence: nextSequence, value: value))
    nextSequence += 1
  }

  /// Removes and returns the earliest timer, if its deadline is not after `now`.
  @inlinable
  public mutating func popDue(at now: Duration) -> (deadline: Duration, value: Value)? {
    guard let deadline = nextDeadline, deadline <= now else { return nil }
    return (deadline, timers.removeMin().value)
  }
}
