internal import Timing

/// What reading full backups back has shown, by their names. Times are uptimes.
///
/// An intact or corrupt backup stays so. An unreadable one may be so only for a while, but each attempt is a download,
/// so the pauses between attempts grow.
struct BackupVerdicts {
  enum Verdict { case intact, corrupt, unreadable }

  private enum State {
    case intact, corrupt
    case unreadable(delay: Duration, due: Duration)
  }

  private let backoff: Backoff
  private var states: [String: State] = [:]

  init(backoff: Backoff) { self.backoff = backoff }

  func isIntact(_ backup: String) -> Bool {
    if case .intact = states[backup] { true } else { false }
  }

  func shouldVerify(_ backup: String, at now: Duration) -> Bool {
    switch states[backup] {
    case nil: true
    case .intact, .corrupt: false
    case .unreadable(_, let due): now >= due
    }
  }

  mutating func record(_ verdict: Verdict, of backup: String, at now: Duration) {
    switch verdict {
    case .intact: states[backup] = .intact
    case .corrupt: states[backup] = .corrupt
    case .unreadable:
      let previous: Duration = if case .unreadable(let delay, _) = states[backup] { delay } else { .zero }
      let delay = backoff.delay(after: previous)
      states[backup] = .unreadable(delay: delay, due: now + delay)
    }
  }

  mutating func remove(_ backup: String) { states[backup] = nil }
}
