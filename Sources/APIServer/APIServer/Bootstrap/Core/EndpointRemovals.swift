internal import FailureDetection

/// Decides when this API server takes another out of the Service `kubernetes`, and when it has its connections reset.
///
/// Suppose that a server falls silent. After 200 ms its entry is deleted, so new connections avoid it. If it was only
/// paused, it writes the entry again, and has lost nothing. Otherwise it is reported after 2 s, and the nodes' proxies
/// reset its connections. An entry that was written after the failure began is a sign of life, and is left alone: that
/// server is only out of this one's reach.
///
/// Invariant: only a server that is fit and an endpoint removes another, so one endpoint always stays.
struct EndpointRemovals: Sendable {
  typealias Server = KubernetesEndpoints.Server

  struct Removal: Equatable {
    var server: Server
    /// Whether to write a report in place of its entry. Otherwise the entry is deleted.
    var cuts: Bool
    var conditions: ServerEntry.Report
  }

  private struct Failure {
    var verdict: PeerVerdict
    var verdictSince: Duration
    /// Of the entry that the server had when the failure began, if this one was an endpoint ever since.
    var revision: Int64?
    /// A report that has expired is not written again.
    var isReported = false
    /// When it was last an endpoint although it is out of reach. Its entry may then go for any reason, such as a stop.
    var lastListedAt: Duration?
  }

  private var own: Server?
  private var entries: [ServerEntry] = []
  private var failures: [Server: Failure] = [:]
  private var fitSince: Duration?

  /// Whether the store is known to name no other server as an endpoint.
  var isAlone: Bool { own != nil && entries.allSatisfy { $0.server == own || $0.hasFailed } }

  mutating func record(_ entries: [ServerEntry], own: Server) {
    (self.entries, self.own) = (entries, own)
    for entry in entries { failures[entry.server]?.isReported = entry.hasFailed }
    // It was probably this server that was away.
    if revision(of: own) == nil { for server in failures.keys { failures[server]?.revision = nil } }
  }

  mutating func observe(_ verdicts: some Sequence<(Server, PeerVerdict)>, isFit: Bool, at now: Duration) {
    fitSince = isFit ? fitSince ?? now : nil
    let earlier = exchange(&failures, with: [:])
    for (server, verdict) in verdicts where verdict != .use {
      let listed = own.flatMap(revision) == nil ? nil : revision(of: server)
      var failure = earlier[server] ?? Failure(verdict: verdict, verdictSince: now, revision: listed)
      if failure.verdict != verdict { (failure.verdict, failure.verdictSince) = (verdict, now) }
      if entries.contains(where: { $0.server == server && $0.hasFailed }) { failure.isReported = true }
      if verdict == .cut, let listed, listed != failure.revision { failure.lastListedAt = now }
      failures[server] = failure
    }
  }

  /// What to write now. `current` are entries that are newer than the recorded ones.
  func due(among current: [ServerEntry]? = nil, at now: Duration) -> [Removal] {
    guard let own, let fitSince, now - fitSince >= ServerTimes.settling else { return [] }
    return failures.sorted { $0.key.key < $1.key.key }.compactMap { server, failure in
      guard let conditions = ServerEntry.report(server, by: own, among: current ?? entries) else {
        return nil
      }
      // The other server begins its drain later if this one has been unfit lately too.
      let isShared = failure.verdictSince - fitSince < ServerTimes.sharedCause.memory
      let drainStart =
        max(failure.verdictSince, fitSince) + (isShared ? ServerTimes.sharedCause.timeout : .zero)
      let graceStart = failure.verdict == .drain ? drainStart : failure.lastListedAt
      let cuts = failure.verdict >= .drain && graceStart.map { now - $0 >= ServerTimes.drain } != false
      let isDue =
        conditions.replacedRevision == 0
        ? cuts && !failure.isReported : conditions.replacedRevision == failure.revision
      return isDue ? Removal(server: server, cuts: cuts, conditions: conditions) : nil
    }
  }

  /// Nil unless the server is an endpoint.
  private func revision(of server: Server) -> Int64? {
    entries.first { $0.server == server && !$0.hasFailed }?.modRevision
  }
}
