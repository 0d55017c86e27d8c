/// Decides how long the election timeout is. All durations are in nanoseconds.
///
/// It is the largest of these, within its bounds:
/// - Twice the longest recent silence of the leader, as in the clients' `FailureDetector`.
/// - Five times the longest recent lateness of this member's own timer. Loaded cores show many short stalls before a
///   long one, and the leader's machine is probably as loaded as this one.
/// - Twice the longest silence or lateness within a second of an election. Such an election was needless, since its
///   cause has passed, so this fades much more slowly.
/// - Five round trips to the most distant voter.
///
/// For example, with bounds of 100 ms and 1 s, a timer that is 60 ms late makes it 300 ms. It is 150 ms half a
/// minute later, and 100 ms after a minute. A leader that is away for two seconds changes nothing: that is an outage,
/// and must not slow the detection of the next one. Around an election, 300 ms are an outage whatever the timeout.
/// Otherwise a longer timeout would make the next outage longer, which would be learned in turn.
///
/// Invariant: the value is within `bounds`. Only speed depends on it.
package struct ElectionTimeout: Hashable, Sendable {
  private static let second: UInt64 = 1_000_000_000
  /// The shortest of so many round trips counts as a peer's distance, so that its stalls do not.
  private static let roundTripCount = 16

  private let bounds: ClosedRange<UInt64>
  private var recent = Peak(halfLife: 30 * ElectionTimeout.second)
  private var lasting = Peak(halfLife: 600 * ElectionTimeout.second)
  /// The longest delay of about the last second that was no outage.
  private var latest = Timed(value: UInt64(0), at: MonotonicTime(nanoseconds: 0))
  /// What `recent` was before a delay that counts as an outage if an election follows.
  private var beforeOutage: Timed<Peak>?
  private var electionAt: MonotonicTime?
  private var roundTrips: [MemberID: Timed<[UInt64]>] = [:]
  private var distance: UInt64 = 0
  private var termsWithoutLeader = 0

  /// Equal bounds give a fixed timeout.
  package init(bounds: ClosedRange<UInt64>) { self.bounds = bounds }

  package func value(at now: MonotonicTime) -> UInt64 {
    guard bounds.lowerBound < bounds.upperBound else { return bounds.lowerBound }
    let learned = max(bounds.lowerBound, recent.value(at: now), lasting.value(at: now), distance * 5)
    // Each failed election doubles it, so that slow members get time to vote.
    return min(learned << min(max(termsWithoutLeader - 1, 0), 8), bounds.upperBound)
  }

  /// How long to wait where giving up early gains little: for a quorum's responses, a transfer or a forwarded read.
  package func patience(at now: MonotonicTime) -> UInt64 { max(value(at: now), bounds.upperBound / 2) }

  /// How long a transfer may take, if followers need `delay` to make an entry durable.
  func transferTime(delay: UInt64, at now: MonotonicTime) -> UInt64 {
    min(patience(at: now) + 2 * delay, bounds.upperBound)
  }

  /// Records a silence of the leader that has ended.
  package mutating func recordSilence(_ silence: UInt64, at now: MonotonicTime) {
    record(silence, factor: 2, at: now)
  }

  package mutating func recordLateness(_ lateness: UInt64, at now: MonotonicTime) {
    record(lateness, factor: 5, at: now)
  }

  /// Records that a leader was replaced because it seemed silent.
  package mutating func recordTimedOutLeader(at now: MonotonicTime) {
    electionAt = now
    if let before = beforeOutage.take(), now.since(before.at) < Self.second { recent = before.value }
    if now.since(latest.at) < Self.second { lasting.raise(to: latest.value * 2, at: now) }
  }

  package mutating func recordNewTerm() { termsWithoutLeader += 1 }

  package mutating func recordLeader() { termsWithoutLeader = 0 }

  package mutating func recordRoundTrip(
    _ time: UInt64, to peer: MemberID, voters: [MemberID], at now: MonotonicTime
  ) {
    let earlier = (roundTrips[peer]?.value ?? []).suffix(Self.roundTripCount - 1)
    roundTrips[peer] = Timed(value: Array(earlier) + [time], at: now)
    roundTrips = roundTrips.filter { voters.contains($0.key) && now.since($0.value.at) < 5 * Self.second }
    // A few long round trips are more likely a stall than a distance.
    let distances = roundTrips.values.compactMap { peer in
      peer.value.min().flatMap { $0 < bounds.upperBound / 2 || peer.value.count >= 3 ? $0 : nil }
    }
    distance = min(distances.max() ?? 0, bounds.upperBound)
  }

  private mutating func record(_ delay: UInt64, factor: UInt64, at now: MonotonicTime) {
    // Most delays are too short to matter. The longest that is no outage is 300 ms with a timeout of 100 ms.
    guard delay > bounds.lowerBound / factor, delay < (value(at: now) + bounds.lowerBound) * 3 / 2
    else { return }
    let followsElection = electionAt.map { now.since($0) < Self.second } ?? false
    if delay >= bounds.lowerBound * 3 {
      guard !followsElection else { return }
      if beforeOutage.map({ now.since($0.at) >= Self.second }) ?? true {
        beforeOutage = Timed(value: recent, at: now)
      }
    } else {
      if delay >= latest.value || now.since(latest.at) >= Self.second {
        latest = Timed(value: delay, at: now)
      }
      if followsElection { lasting.raise(to: delay * 2, at: now) }
    }
    recent.raise(to: min(delay * factor, bounds.upperBound), at: now)
  }
}
