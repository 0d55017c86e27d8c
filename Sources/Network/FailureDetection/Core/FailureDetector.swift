/// Decides when one peer's silence is too long.
///
/// The timeout follows the delays that the peer has shown, as in the accrual detector (Hayashibara et al., 2004): it
/// is twice the longest recent one, within bounds. With the default bounds, a peer that responds at once is suspected
/// after 200 ms. Once it has taken 150 ms, it gets 300 ms, and ten seconds later 200 ms again.
///
/// Silence is counted in steps, and a step that ends late counts no more than a punctual one. So time in which this
/// process did not run is not held against the peer (Lifeguard; Dadgar et al., 2018).
///
/// Invariant: a peer that has never responded is never suspected, and only a suspected one is lost.
package struct FailureDetector: Sendable {
  package struct Bounds: Sendable, Hashable {
    package let minimum: Duration
    package let maximum: Duration
    /// The time without a sign of life after which a suspected peer is *lost*.
    package let cut: Duration

    /// The timeout grows to five times `minimum`.
    package init(minimum: Duration = .milliseconds(200), cut: Duration = ServerTimes.cut) {
      precondition(minimum >= FailureDetector.step * 2, "a timeout needs at least two steps")
      self.minimum = minimum
      maximum = minimum * 5
      self.cut = cut
    }
  }

  private enum State: Equatable {
    case unknown
    case responsive
    case awaiting(silence: Duration)
    /// A response that comes before `silence` reaches `patience` shows that the timeout was too short.
    case suspected(silence: Duration, patience: Duration)
    /// The silence is an outage, which says nothing about the usual delay.
    case down
  }

  /// How often `wait` must be called while `isWaiting`.
  package static let step = Duration.milliseconds(25)
  /// Towards the cut, a step counts up to this much longer. Otherwise 80 slightly late timers would add a second.
  package static let maxLateness = Duration.milliseconds(50)
  private static let halfLife = Duration.seconds(10)

  private let bounds: Bounds
  private var state = State.unknown
  private var longest = (delay: Duration.zero, seenAt: Duration.zero)
  /// The silence since the last response or progress.
  private var stall = Duration.zero

  package init(bounds: Bounds) { self.bounds = bounds }

  package var isKnown: Bool { state != .unknown }

  package var isSuspected: Bool {
    switch state {
    case .suspected, .down: true
    case .unknown, .responsive, .awaiting: false
    }
  }

  package var isLost: Bool { isSuspected && stall >= bounds.cut }

  package var isWaiting: Bool { isMeasuringDelay || (state == .down && !isLost) }

  /// Whether the time of the next response affects the timeout.
  var isMeasuringDelay: Bool {
    switch state {
    case .awaiting, .suspected: true
    case .unknown, .responsive, .down: false
    }
  }

  /// Whether the peer has responded to everything that is a step old.
  package var isPunctual: Bool { state == .responsive || state == .awaiting(silence: .zero) }

  package func timeout(at now: Duration) -> Duration {
    min(max(longestDelay(at: now) * 2, bounds.minimum), bounds.maximum)
  }

  package mutating func recordRequest() {
    if state == .responsive { state = .awaiting(silence: .zero) }
  }

  package mutating func recordResponse(at now: Duration) {
    switch state {
    case .awaiting(let silence), .suspected(let silence, _):
      if silence >= longestDelay(at: now) { longest = (silence, now) }
    case .unknown, .responsive, .down: break
    }
    state = .responsive
    stall = .zero
  }

  /// Records a sign of life other than a response, such as data on a connection. It does not end a suspicion.
  package mutating func recordProgress() { stall = .zero }

  /// Records that `elapsed` has passed without a response, in a step that was meant to take `planned`.
  package mutating func wait(_ elapsed: Duration, planned: Duration = step, at now: Duration) {
    let counted = min(elapsed, planned)
    if isWaiting { stall += min(elapsed, planned + Self.maxLateness) }
    switch state {
    case .awaiting(let before):
      let (silence, timeout) = (before + counted, timeout(at: now))
      state =
        silence < timeout
        ? .awaiting(silence: silence) : .suspected(silence: silence, patience: timeout * 1.5)
    case .suspected(let before, let patience):
      state = before + counted < patience ? .suspected(silence: before + counted, patience: patience) : .down
    case .unknown, .responsive, .down: break
    }
  }

  private func longestDelay(at now: Duration) -> Duration {
    longest.delay / (1 << min(max(Int((now - longest.seenAt) / Self.halfLife), 0), 30))
  }
}
