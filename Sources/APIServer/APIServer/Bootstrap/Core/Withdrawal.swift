internal import FailureDetection

/// Decides when this API server *steps aside*: it leaves the endpoints, is not ready, and drains its connections.
///
/// It does so when it has been unfit for a second, and another server would do better. Servers that are all unfit go
/// on, so that clients see the cause. A machine that was paused or cut off is unfit for a moment when it returns,
/// while TCP repeats what was lost. So it must have heard the other server for two seconds without a break.
///
/// Invariant: `.stepAside` and `.resume` alternate, and `.drain` comes only between them.
struct Withdrawal: Sendable {
  struct Observation {
    var condition: ServerCondition
    /// For how long the healthiest other server has been healthy.
    var othersHealth: Duration
    /// Whether the store names no other server as an endpoint.
    var isAlone: Bool
    /// How long it must be unfit. That is longer if others have been unfit lately.
    var drainDelay = ServerTimes.unfit
  }

  enum Output: Equatable {
    case stepAside
    /// It is repeated, because a client may reconnect before its node has learned the new endpoints.
    case drain
    case resume
  }

  private enum State {
    case serving(unfitSince: Duration?)
    case aside(lastUnfitAt: Duration, nextDrainAt: Duration)
  }

  private static let drainInterval = Duration.seconds(1)
  /// A longer time between two observations is a pause of this process.
  private static let maxGap = Duration.milliseconds(500)

  private var state = State.serving(unfitSince: nil)
  private var running: (since: Duration, until: Duration)?

  var isAside: Bool { if case .aside = state { true } else { false } }

  /// Whether this server may put itself into the endpoints. An unfit server is better than none.
  func mayJoin(_ condition: ServerCondition, isAlone: Bool) -> Bool {
    isAlone || (condition == .fit && !isAside)
  }

  mutating func observe(_ seen: Observation, at now: Duration) -> [Output] {
    let runningSince = running.flatMap { now - $0.until <= Self.maxGap ? $0.since : nil } ?? now
    running = (runningSince, now)
    switch state {
    case .serving(let earlier):
      let unfitSince = seen.condition == .unfit ? earlier ?? now : nil
      state = .serving(unfitSince: unfitSince)
      guard let unfitSince, now - unfitSince >= seen.drainDelay, !seen.isAlone,
        min(seen.othersHealth, now - runningSince) >= ServerTimes.cut
      else { return [] }
      state = .aside(lastUnfitAt: now, nextDrainAt: now + Self.drainInterval)
      return [.stepAside, .drain]
    case .aside(let earlier, let nextDrainAt):
      let lastUnfitAt = seen.condition == .fit ? earlier : now
      if seen.isAlone || now - lastUnfitAt >= ServerTimes.settling {
        state = .serving(unfitSince: nil)
        return [.resume]
      }
      let drains = now >= nextDrainAt && seen.othersHealth > .zero
      state = .aside(lastUnfitAt: lastUnfitAt, nextDrainAt: drains ? now + Self.drainInterval : nextDrainAt)
      return drains ? [.drain] : []
    }
  }
}
