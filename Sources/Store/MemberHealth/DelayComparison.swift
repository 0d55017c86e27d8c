/// Decides which members are too slow to lead, and when a leader should transfer leadership for that reason. Times
/// are in nanoseconds.
///
/// Each member keeps the longest wait for its timer, its log and its applier in each window of 300 ms. A window without
/// a wait of one kind does not count for that kind, so an idle disk stays as slow or fast as it last was. A member is
/// *slow* if one kind has reached 50 ms in four windows in a row, and is four times as long as any wait of some follower
/// in eleven of twelve windows. Suppose that the leader's syncs take 200 ms. If a follower has waited at most 20 ms for anything,
/// it takes over after 1.2 s. If the followers' syncs take 200 ms too, or often 60 ms, nobody moves.
///
/// The network counts by its best link, since one bad link may be the peer's fault. A leader's sustained delay is the
/// silence of its followers, which a long distance does not lengthen. A follower's longest delay is a round trip.
///
/// A leader that was slow reports that delay for another minute. Otherwise a member that is slow only while it leads
/// would get leadership back at once.
package struct DelayComparison: Sendable {
  package enum Source: Hashable, Sendable {
    case timer, sync, apply
    /// How long the leader has not heard from this voter.
    case silence(UInt64)
    case roundTrip(UInt64)
  }

  /// The cluster as this member sees it.
  package struct View: Sendable {
    package var leader: UInt64?
    /// The voters other than this member.
    package var peers: [UInt64]
    /// If this member leads, the followers that could win an election now.
    package var successors: [UInt64]

    package init(leader: UInt64?, peers: [UInt64], successors: [UInt64] = []) {
      self.leader = leader
      self.peers = peers
      self.successors = successors
    }
  }

  package struct Transfer: Hashable, Sendable {
    package var target: UInt64
    /// What makes this member slow, and how much.
    package var cause: Source
    package var delay: UInt64
  }

  package struct Plan: Sendable {
    /// To be sent to all peers.
    package var report: DelayReport
    /// The members that should campaign last.
    package var slow: Set<UInt64>
    package var transfer: Transfer?
  }

  package static let window: UInt64 = 300_000_000
  private static let threshold: UInt64 = 50_000_000
  private static let ratio: UInt64 = 4
  private static let windows = (sustained: 4, kept: 12)
  private static let reportLifetime: UInt64 = 3_000_000_000
  /// A transfer that fails holds up writes, so the wait for the next doubles while this member stays slow.
  private static let firstRetryInterval: UInt64 = 2_000_000_000
  private static let holdTime: UInt64 = 60_000_000_000

  private var windowEnd: UInt64
  private var current: [Source: UInt64] = [:]
  /// The longest wait of each closed window, oldest first.
  private var history: [Source: [UInt64]] = [:]
  private var reports: [UInt64: (report: DelayReport, at: UInt64)] = [:]
  private var held = (delay: UInt64(0), until: UInt64(0))
  private var nextTransferAt: UInt64 = 0
  private var retryInterval = DelayComparison.firstRetryInterval
  private var slow: Set<UInt64> = []

  package init(now: UInt64) { windowEnd = now + Self.window }

  /// Records a wait, which need not have ended.
  package mutating func record(_ wait: UInt64, for source: Source) {
    current[source] = max(current[source] ?? 0, wait)
  }

  package mutating func receive(_ report: DelayReport, from peer: UInt64, at now: UInt64) {
    reports[peer] = (report, now)
  }

  package func isDue(at now: UInt64) -> Bool { now >= windowEnd }

  /// Ends the current window. Call it when `isDue`.
  package mutating func closeWindow(of myself: UInt64, at now: UInt64, _ view: View) -> Plan {
    let isLeader = view.leader == myself
    windowEnd = now + Self.window
    reports = reports.filter { view.peers.contains($0.key) && now < $0.value.at + Self.reportLifetime }
    for (source, wait) in current {
      history[source] = Array(history[source, default: []].suffix(Self.windows.kept - 1)) + [wait]
    }
    current.removeAll(keepingCapacity: true)
    history = history.filter { source, _ in
      switch source {
      case .timer, .sync, .apply: true
      case .silence(let peer): isLeader && view.peers.contains(peer)
      case .roundTrip(let peer): reports[peer] != nil
      }
    }

    let (cause, delay) = sustainedDelay(peers: view.peers)
    // A member that leads again, perhaps at an operator's request, is judged by the present alone.
    let sustained = isLeader || now >= held.until ? delay : max(delay, held.delay)
    let report = DelayReport(sustained: sustained, longest: max(sustained, longestDelay(peers: view.peers)))
    var all = reports.mapValues(\.report)
    all[myself] = report
    // Without a leader there is no telling which report is that of a dead one.
    if let leader = view.leader {
      let best = all.filter { $0.key != leader }.map(\.value.longest).min() ?? .max
      slow = Set(all.filter { Self.isSlow($0.value.sustained, beside: best) }.keys)
    }

    var plan = Plan(report: report, slow: slow)
    guard isLeader, slow.contains(myself) else {
      retryInterval = Self.firstRetryInterval
      return plan
    }
    held = (delay, now + Self.holdTime)
    let fastest = view.successors.compactMap { peer in all[peer].map { ($0.longest, peer) } }.min { $0 < $1 }
    if let (longest, target) = fastest, Self.isSlow(delay, beside: longest), now >= nextTransferAt {
      nextTransferAt = now + retryInterval
      retryInterval = min(retryInterval * 2, Self.holdTime)
      plan.transfer = Transfer(target: target, cause: cause, delay: delay)
    }
    return plan
  }

  private static func isSlow(_ sustained: UInt64, beside longest: UInt64) -> Bool {
    sustained >= threshold && sustained / ratio >= longest
  }

  private func sustainedDelay(peers: [UInt64]) -> (cause: Source, delay: UInt64) {
    func sustained(_ source: Source) -> (cause: Source, delay: UInt64) {
      let last = history[source, default: []].suffix(Self.windows.sustained)
      return (source, last.count == Self.windows.sustained ? last.min() ?? 0 : 0)
    }
    var delays = [Source.timer, .sync, .apply].map(sustained)
    if let link = peers.map({ sustained(.silence($0)) }).min(by: { $0.delay < $1.delay }) {
      delays.append(link)
    }
    return delays.max { $0.delay < $1.delay } ?? (.timer, 0)
  }

  private func longestDelay(peers: [UInt64]) -> UInt64 {
    // Healthy machines have outliers too, so the worst window does not count.
    func longest(_ source: Source) -> UInt64? { history[source]?.sorted().suffix(2).first }
    let own = [Source.timer, .sync, .apply].compactMap(longest).max() ?? 0
    return max(own, peers.compactMap { longest(.roundTrip($0)) }.min() ?? 0)
  }
}
