internal import PlantedBugs

/// How long a quorum without the leader has lately taken to make an entry durable, in nanoseconds. It follows one
/// entry at a time and looks once a heartbeat, so a write costs nothing more.
struct FollowerDelay: Hashable, Sendable {
  private var sample: Timed<LogIndex>?
  private var peak = Peak(halfLife: 10_000_000_000)

  func value(at now: MonotonicTime) -> UInt64 { peak.value(at: now) }

  mutating func observe(durable: LogIndex, lastIndex: LogIndex, limit: UInt64, at now: MonotonicTime) {
    if let sample, durable < sample.value {
      peak.raise(to: min(now.since(sample.at), limit), at: now)
    } else {
      sample = durable < lastIndex ? Timed(value: lastIndex, at: now) : nil
    }
  }
}

extension Raft {
  mutating func measureFollowers(of leader: Leader) {
    let durable = log.membership.quorumIndex { leader.position(of: $0).map { leader.peers[$0].match } ?? 0 }
    state.leader?.followerDelay.observe(
      durable: durable, lastIndex: log.lastIndex, limit: configuration.diskStallTimeout, at: now)
  }

  /// Whether the leader's log has stalled, and another member would do better.
  ///
  /// Some voter must have written what the leader has not. The leader's sync must also have lasted
  /// `diskStallTimeout`, and five times as long as the followers take. If they take 1 ms, it steps down after 2 s.
  /// If all syncs take 3 s, it stays. If its followers are no quorum, it steps down after 10 s, because they may
  /// reach a member that it cannot.
  func hasSlowerDisk(_ leader: Leader) -> Bool {
    guard durability.hasStalled(for: configuration.diskStallTimeout, at: now) else { return false }
    if Planted.has(.stepsDownForEqualDisks) { return true }
    return durability.hasStalled(for: 5 * leader.followerDelay.value(at: now), at: now)
      && leader.peers.contains { $0.isOpen && $0.match > durability.index && log.membership.isVoter($0.id) }
  }
}
