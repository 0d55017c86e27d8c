internal import Logging
internal import MemberHealth
internal import Metrics
internal import NIOCore
internal import Raft

/// Measures this member's delays for Raft's election timeout and for `DelayComparison`, and carries out what the
/// latter decides. With fixed timeouts `delays` is nil, and nothing is measured or sent.
extension ConsensusLoop {
  /// A follower that has been silent for longer is not counted on in a transfer.
  private static let successorSilence: UInt64 = 2_000_000_000

  /// Called whenever the timer fires, after the inbox was taken and before Raft's tick.
  func measureDelays(lateness: UInt64) {
    guard delays != nil, let core else { return }
    step(.timerLate(by: lateness))
    delays?.record(lateness, for: .timer)
    measureSync()
    // A test's delay of followers' applies is not slowness.
    if let stall = applyQueue.stall(at: eventLoop.now), delayedEntries == nil || status.role == .leader {
      delays?.record(UInt64(clamping: stall.nanoseconds), for: .apply)
    }
    let (now, progress, planned) = (now.nanoseconds, core.raft.progress, core.raft.heartbeatDelay)
    for peer in progress {
      // Any other leader would have to send the same data, so a full link is no reason for a transfer.
      let silence = now - min(now, peer.lastHeard.nanoseconds + planned)
      let isBusy = link(to: peer.id)?.backlog.explains(silence: .nanoseconds(Int64(silence))) == true
      delays?.record(isBusy ? 0 : silence, for: .silence(peer.id.rawValue))
    }
    guard delays?.isDue(at: now) == true else { return }
    let view = delayView(of: core.raft, progress)
    if let plan = delays?.closeWindow(of: myself.rawValue, at: now, view) { perform(plan) }
  }

  /// Records the age of the oldest pending sync, also just before Raft learns of its end.
  func measureSync() {
    guard delays != nil, let wait = core?.read({ $0.syncWait(at: now) }) else { return }
    delays?.record(wait, for: .sync)
  }

  func measured(roundTrip: UInt64, to peer: MemberID) {
    parts.traffic[peer].roundTrips.record(nanoseconds: roundTrip)
    guard delays != nil, core != nil else { return }
    delays?.record(roundTrip, for: .roundTrip(peer.rawValue))
    step(.roundTrip(roundTrip, to: peer))
  }

  func received(report: [UInt8], from peer: MemberID) {
    if let progress = try? ProgressReport(decoding: report) {
      return readiness.monitor.receive(progress, from: peer.rawValue)
    }
    guard let delay = try? DelayReport(decoding: report) else {
      monitor?.received(report: report, from: peer)
      return
    }
    if core != nil { delays?.receive(delay, from: peer.rawValue, at: now.nanoseconds) }
  }

  /// A transfer helps only if the others form a quorum without this member.
  private func delayView(of raft: borrowing Raft, _ progress: [PeerProgress]) -> DelayComparison.View {
    let (membership, now) = (raft.membership, now.nanoseconds)
    let live = progress.filter { $0.isConnected && now < $0.lastHeard.nanoseconds + Self.successorSilence }
    let hasQuorum = membership.hasQuorum { voter in live.contains { $0.id == voter } }
    return DelayComparison.View(
      leader: raft.status.leader?.rawValue, peers: membership.voters.filter { $0 != myself }.map(\.rawValue),
      successors: hasQuorum ? live.filter { $0.mode == .replicate }.map(\.id.rawValue) : [])
  }

  private func perform(_ plan: DelayComparison.Plan) {
    peers.broadcast(.report(plan.report.encoded))
    core?.raft.setSlowMembers(Set(plan.slow.map { MemberID($0) }))
    // An operator's transfer goes first.
    guard let transfer = plan.transfer, transfers.isEmpty else { return }
    let target = MemberID(transfer.target)
    let cause =
      switch transfer.cause {
      case .timer: "CPU"
      case .sync: "disk"
      case .apply: "applier"
      case .silence, .roundTrip: "network"
      }
    logger.warning(
      "transferring leadership because this member is much slower than a follower; check its \(cause)",
      metadata: MemberEvent.slowLeaderTransferred.metadata([
        "to": "\(name(of: target))", "delay": "\(transfer.delay / 1_000_000)ms",
      ]))
    step(.transferLeadership(to: target))
  }
}
