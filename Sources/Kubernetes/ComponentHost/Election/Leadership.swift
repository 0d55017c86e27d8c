internal import LeaseFencing
internal import Synchronization

/// The outcome of an election, shared between its thread and the component's.
///
/// It expires by itself, so a process that was paused stops working before its election has noticed.
final class Leadership: Sendable {
  struct Term: Equatable, Sendable {
    var number: Int
    /// Nil for a component without an election.
    var fence: LeaseFence?
  }

  private let state = Mutex<(term: Term, until: Duration?)>((Term(number: 0), nil))

  /// The term that has begun and not ended, even if it is suspended.
  var openTerm: Term? { state.withLock { $0.until == nil ? nil : $0.term } }

  /// The term in which this process may work, or nil if it stands by or is suspended.
  func term(at uptime: Duration) -> Term? {
    state.withLock { state in state.until.flatMap { uptime < $0 ? state.term : nil } }
  }

  /// Returns whether the component must be told: leadership has begun or ended, or it had expired.
  /// The clock is read under the lock, so that no expiry that the component has seen is missed.
  func update(term: Term, until: Duration?, at uptime: @autoclosure () -> Duration) -> Bool {
    state.withLock { state in
      defer { state = (term, until) }
      guard let old = state.until else { return until != nil }
      return until == nil || term != state.term || old <= uptime()
    }
  }
}
