internal import Fencing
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

  /// The current term, or nil if this process does not lead.
  func term(at uptime: Duration) -> Term? {
    state.withLock { state in state.until.flatMap { uptime < $0 ? state.term : nil } }
  }

  /// Returns whether the component must be told: leadership has begun or ended, or it had expired.
  func update(term: Term, until: Duration?, at uptime: Duration) -> Bool {
    state.withLock { state in
      defer { state = (term, until) }
      guard let old = state.until else { return until != nil }
      return until == nil || term != state.term || old <= uptime
    }
  }
}
