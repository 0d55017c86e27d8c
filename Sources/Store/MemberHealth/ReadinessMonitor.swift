internal import PlantedBugs

/// Decides a member's `Readiness`, and whether it *withdraws*: it then refuses the calls that another member could
/// serve, and ends its watches.
///
/// Slow is not dead, so a member is judged beside its peers, which exchange a `ProgressReport` in every round. Suppose
/// that a sync has lasted 1.5 s. If a peer's syncs take a few milliseconds, the log is stalled and the member withdraws.
/// If they all take 3 s, it stays ready. After 10 s it calls its log stalled in any case, because writes then time out,
/// but it stays in service, because its clients have nowhere better to go. In the same way a long transaction, which
/// holds up all appliers alike, or a long election withdraws nobody.
///
/// It counts rounds, not time, so a pause of this process is held against no one.
///
/// Invariant: a member that is withdrawn is not ready. It is withdrawn only while a voter that it is in contact with is
/// ready, or while it has no leader and is in contact with too few voters to know.
package struct ReadinessMonitor: Sendable {
  package struct Voter: Sendable {
    package var id: UInt64
    package var isConnected: Bool

    package init(id: UInt64, isConnected: Bool) {
      self.id = id
      self.isConnected = isConnected
    }
  }

  /// The member's own state.
  package struct Observation: Sendable {
    package var myself: UInt64
    package var leader: UInt64?
    /// They include this member if it is one.
    package var voters: [Voter] = []
    package var isMember = true
    package var hasCaughtUp = false
    /// Whether the log or a checkpoint waits for disk space.
    package var lacksSpace = false
    /// The nanoseconds for which the oldest pending sync has lasted.
    package var syncWait: UInt64 = 0
    package var lastIndex: UInt64 = 0
    package var commitIndex: UInt64 = 0
    package var appliedIndex: UInt64 = 0

    package init(myself: UInt64) { self.myself = myself }
  }

  private struct Peer {
    var report: ProgressReport
    /// The rounds since its echo last changed.
    var silence: UInt64 = 0
  }

  /// The length of a round in nanoseconds.
  package static let period: UInt64 = 250_000_000
  /// The rounds without progress after which a part is stalled, if a peer does better. Clients are to have left within
  /// 3 s, and an API server needs a second of that to notice and to move its own.
  static let stallRounds: UInt64 = 6
  /// Half a second more, in which the peers of a lost leader come to the same conclusion.
  private static let leaderlessRounds: UInt64 = 8
  /// A member that applies, but this far behind its peers, runs into etcdctl's timeout of 5 s.
  private static let lagRounds: UInt64 = 16
  /// The rounds without progress after which a part is stalled whatever the peers do.
  private static let longestRounds: UInt64 = 40
  private static let syncRatio: UInt64 = 4

  package private(set) var readiness = Readiness.starting
  package private(set) var isWithdrawn = false
  private var seen = Observation(myself: 0)
  private var round: UInt64 = 0
  /// Members of releases before 0.6.0 send no reports, and have no entry.
  private var peers: [UInt64: Peer] = [:]
  /// For how many rounds each has waited without a break.
  private var waits = (sync: UInt64(0), commit: UInt64(0), apply: UInt64(0), leader: UInt64(0))
  /// The rounds for which a peer has been ready. In a new cluster the followers finish their start after the leader, by
  /// a few round trips, so only these count against a member that starts.
  private var roundsBesideReadyPeer: UInt64 = 0
  /// `waits.sync` of the last `longestRounds` rounds.
  private var recentSyncs: [UInt64] = []
  /// The indexes as of the last round, and the round in which the applied one last advanced.
  private var last = (commit: UInt64(0), applied: UInt64(0), appliedRound: UInt64(0))
  /// The highest index that a peer had applied in each of the last `lagRounds + 1` rounds, if one was in contact.
  private var targets: [UInt64?] = []

  package init() {}

  package mutating func receive(_ report: ProgressReport, from peer: UInt64) {
    let silence = peers[peer].flatMap { $0.report.echo == report.echo ? $0.silence : nil } ?? 0
    peers[peer] = Peer(report: report, silence: silence)
  }

  /// To be called when a peer has restarted, perhaps as a release that sends no reports.
  package mutating func forget(_ peer: UInt64) { peers[peer] = nil }

  package func hasReport(from peer: UInt64) -> Bool { peers[peer] != nil }

  package func report(to peer: UInt64) -> ProgressReport {
    ProgressReport(
      round: round, echo: peers[peer]?.report.round ?? 0, isReady: readiness.isReady,
      appliedIndex: seen.appliedIndex, syncRounds: recentSyncs.max() ?? 0)
  }

  /// Ends a round, and decides anew. The reports to the peers follow.
  package mutating func closeRound(_ now: Observation) {
    round += 1
    seen = now
    peers = peers.filter { peer in
      now.voters.contains { $0.id == peer.key } || peer.value.silence < Self.lagRounds
    }
    for id in peers.keys { peers[id]?.silence += 1 }
    // A wait for space says nothing of the disk's speed. Reported as a slow sync, it would excuse a peer's hanging log.
    waits.sync = now.lacksSpace ? 0 : min(waits.sync + 1, now.syncWait / Self.period)
    waits.commit = now.commitIndex == last.commit && now.commitIndex < now.lastIndex ? waits.commit + 1 : 0
    waits.apply = now.appliedIndex == last.applied && now.appliedIndex < now.commitIndex ? waits.apply + 1 : 0
    waits.leader += 1
    if now.leader == nil { waits.commit = 0 }
    last = (now.commitIndex, now.appliedIndex, now.appliedIndex == last.applied ? last.appliedRound : round)
    recentSyncs = recentSyncs.suffix(Int(Self.longestRounds) - 1) + [waits.sync]
    targets = targets.suffix(Int(Self.lagRounds)) + [reports.map(\.appliedIndex).max()]
    roundsBesideReadyPeer = readyVoters.isEmpty ? 0 : roundsBesideReadyPeer + 1
    update(now)
  }

  /// Decides anew between two rounds, after an event that must not wait for the next.
  package mutating func update(_ now: Observation) {
    seen = now
    // The wait never leaps: a new leader may be a peer that was long silent, and one without reports has no known silence.
    if let leader = now.leader {
      waits.leader = min(waits.leader, leader == now.myself ? quorumSilence : silence(of: leader))
    }
    let (cause, isBehindPeers) = judge()
    let isCutOff = waits.leader >= Self.leaderlessRounds && quorumSilence >= Self.stallRounds
    readiness = cause
    isWithdrawn = !cause.isReady && (isCutOff || (isBehindPeers || isWithdrawn) && !readyVoters.isEmpty)
  }

  /// The other voters that could serve this member's clients. One that sends no reports counts if it leads.
  package var readyVoters: [UInt64] {
    seen.voters.map(\.id).filter { id in
      id != seen.myself && silence(of: id) < Self.stallRounds
        && peers[id]?.report.isReady ?? (id == seen.leader)
    }
  }

  /// The other voters that have said that they are not ready, or whose reports have stopped. It never has one of a
  /// release that sends none.
  package var unreadyVoters: [UInt64] {
    seen.voters.map(\.id).filter {
      peers[$0].map { !$0.report.isReady || $0.silence >= Self.stallRounds } == true
    }
  }

  /// Returns the readiness, and whether its cause is sure not to be one that all members share for the moment.
  private func judge() -> (Readiness, isBehindPeers: Bool) {
    if !seen.isMember { return (.notAMember, true) }
    if seen.lacksSpace { return (.diskFull, true) }
    let hasSlowerLog =
      waits.sync >= Self.stallRounds
      && reports.contains {
        $0.isReady && ($0.syncRounds <= waits.sync / Self.syncRatio || Planted.has(.withdrawsForEqualDisks))
      }
    if hasSlowerLog || waits.sync >= Self.longestRounds { return (.logStalled, hasSlowerLog) }
    if !seen.hasCaughtUp { return (.starting, roundsBesideReadyPeer >= Self.stallRounds) }
    if seen.leader == nil || waits.leader >= Self.stallRounds {
      return (.noLeader, waits.leader >= Self.leaderlessRounds || Planted.has(.withdrawsDuringElection))
    }
    if Planted.has(.staysReadyWhileStuck) { return (.ready, false) }
    let isStuck = round - last.appliedRound >= Self.stallRounds && lacks(targetOf: Self.stallRounds - 1)
    if isStuck && waits.apply > 0 || waits.apply >= Self.longestRounds { return (.applierStalled, isStuck) }
    if isStuck || lacks(targetOf: Self.lagRounds) || isWithdrawn && isReturning { return (.lagging, true) }
    return (waits.commit >= Self.longestRounds ? .noQuorum : .ready, false)
  }

  /// Whether a member whose trouble is over still lacks what it has missed. Under load it never has all that its peers
  /// report, so their reports of the round before suffice. A start ends with a linearizable read, which proves more.
  private var isReturning: Bool {
    if Planted.has(.staysWithdrawn) { return true }
    return readiness != .starting && lacks(targetOf: 0) && (lacks(targetOf: 1) || target(of: 1) == nil)
  }

  /// What a peer had applied so many rounds ago.
  private func target(of age: UInt64) -> UInt64? { targets.dropLast(Int(age)).last ?? nil }

  private func lacks(targetOf age: UInt64) -> Bool { target(of: age).map { seen.appliedIndex < $0 } ?? false }

  /// The reports of the other voters that this member is in contact with.
  private var reports: [ProgressReport] {
    seen.voters.compactMap { peers[$0.id] }.filter { $0.silence < Self.stallRounds }.map(\.report)
  }

  /// The rounds since a message last went to this member and back. Without reports, there is only its connection to go by.
  private func silence(of id: UInt64) -> UInt64 {
    guard id != seen.myself else { return 0 }
    let isConnected = id == seen.leader || seen.voters.contains { $0.id == id && $0.isConnected }
    // After a start, the first echo takes four round trips: two for the connection, and one each for a failed attempt and
    // for the echo itself.
    guard let peer = peers[id], seen.hasCaughtUp || peer.report.echo != 0 else {
      return isConnected ? 0 : Self.longestRounds
    }
    return peer.silence
  }

  /// The rounds since a majority of the voters was last in contact.
  private var quorumSilence: UInt64 {
    let silences = seen.voters.map { silence(of: $0.id) }.sorted()
    return silences.isEmpty ? Self.longestRounds : silences[silences.count / 2]
  }
}
