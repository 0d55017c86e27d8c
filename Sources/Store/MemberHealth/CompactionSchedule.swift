/// Decides when to compact automatically, and at which revision.
///
/// Every member follows the schedule and only the leader acts on it, so a new leader continues without waiting
/// for another retention period. A member that lags records lower revisions, which only keeps more history.
package struct CompactionSchedule: Sendable {
  package enum Retention: Hashable, Sendable {
    /// Keeps the revisions of this much time.
    case period(Duration)
    /// Keeps this many revisions.
    case revisions(Int64)
  }

  /// A proposal can be lost with its leader, or refused under an alarm.
  private static let retryInterval = Duration.seconds(5)

  private let retention: Retention
  /// Oldest first. Only the first can be as old as the retention period.
  private var history: [(time: Duration, revision: Int64)] = []
  private var target: Int64 = 0
  private var nextTarget = Duration.zero
  private var nextAttempt = Duration.zero

  package init(_ retention: Retention) {
    self.retention = retention
  }

  /// The least time between two compactions, as in etcd.
  private var interval: Duration {
    switch retention {
    case .period(let period): min(period, .seconds(3600))
    case .revisions: .seconds(300)
    }
  }

  /// How often `advance` should be called at least.
  package var resolution: Duration { interval / 10 }

  /// Returns the revision to compact at now, if any. `now` is monotonic and not negative.
  package mutating func advance(
    to now: Duration, revision: Int64, compactRevision: Int64, isLeader: Bool
  ) -> Int64? {
    let expired = newestExpired(at: now, revision: revision)
    // Revision 1 is the empty keyspace, which has no history.
    if now >= nextTarget, expired > max(target, compactRevision, 1) {
      target = expired
      nextTarget = now + interval
      nextAttempt = now
    }
    guard isLeader, target > max(compactRevision, 0), now >= nextAttempt else { return nil }
    nextAttempt = now + Self.retryInterval
    return target
  }

  private mutating func newestExpired(at now: Duration, revision: Int64) -> Int64 {
    switch retention {
    case .revisions(let count): return revision - count
    case .period(let period):
      if history.last.map({ now - $0.time >= resolution && revision > $0.revision }) ?? true {
        history.append((now, revision))
      }
      while history.count > 1, now - history[1].time >= period { history.removeFirst() }
      return now - history[0].time >= period ? history[0].revision : 0
    }
  }
}
