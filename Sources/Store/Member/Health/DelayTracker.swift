internal import Logging
internal import MemberHealth
internal import NIOCore
internal import Raft

/// Measures this member's delays for Raft's election timeout and for `DelayComparison`, and tells Raft what the latter
/// decides. With fixed timeouts nothing is measured or sent.
struct DelayTracker {
  /// What the member knows besides Raft's state.
  struct Observation {
    var myself: MemberID
    /// The nanoseconds by which the timer has fired late.
    var lateness: UInt64
    var applyStall: TimeAmount?
    /// An operator's transfer goes first.
    var isTransferring: Bool
  }

  /// The end of a window of measurements.
  struct Plan {
    /// To be sent to all peers.
    var report: DelayReport
    /// The transfer that was begun.
    var transfer: DelayComparison.Transfer?
  }

  /// A follower that has been silent for longer is not counted on in a transfer.
  private static let successorSilence: UInt64 = 2_000_000_000

  private var comparison: DelayComparison?

  init(isAdaptive: Bool, now: MonotonicTime) {
    comparison = isAdaptive ? DelayComparison(now: now.nanoseconds) : nil
  }

  /// To be called whenever Raft's timer fires, before its tick. `isBusy` tells whether the data on the way to a peer
  /// explains its silence.
  mutating func timerFired(
    _ raft: inout Raft, _ seen: Observation, at now: MonotonicTime, isBusy: (MemberID, TimeAmount) -> Bool
  ) -> Plan? {
    guard comparison != nil else { return nil }
    if !isLastResort(seen.myself, in: raft) { raft.step(.timerLate(by: seen.lateness), at: now) }
    comparison?.record(seen.lateness, for: .timer)
    measureSync(&raft, at: now)
    if let stall = seen.applyStall { comparison?.record(UInt64(clamping: stall.nanoseconds), for: .apply) }
    let progress = raft.progress
    for peer in progress {
      // Any other leader would have to send the same data, so a full link is no reason for a transfer.
      let silence = now.since(peer.lastHeard.advanced(by: raft.heartbeatDelay))
      comparison?.record(
        isBusy(peer.id, .nanoseconds(Int64(silence))) ? 0 : silence, for: .silence(peer.id.rawValue))
    }
    guard comparison?.isDue(at: now.nanoseconds) == true else { return nil }
    let view = Self.view(of: raft, progress, myself: seen.myself, at: now)
    guard let plan = comparison?.closeWindow(of: seen.myself.rawValue, at: now.nanoseconds, view) else {
      return nil
    }
    raft.setSlowMembers(Set(plan.slow.map { MemberID($0) }))
    let transfer = seen.isTransferring ? nil : plan.transfer
    if let transfer { raft.step(.transferLeadership(to: MemberID(transfer.target)), at: now) }
    return Plan(report: plan.report, transfer: transfer)
  }

  /// Whether all other voters, and at least two, are preferred to this one. Its machine is then likely a small one, such
  /// as an arbiter's, whose stalls say nothing about the leader's. If they lengthened its timeout, it would hold up each
  /// election, which needs its vote. With a short timeout it still cannot depose a leader alone.
  private func isLastResort(_ myself: MemberID, in raft: borrowing Raft) -> Bool {
    let configuration = raft.configuration
    let own = configuration.priority(of: myself)
    // A member that joins knows the priorities before the voters, and stalls most while it catches up.
    return configuration.priorities.values.count { $0 > own } >= 2
      && raft.membership.voters.allSatisfy { $0 == myself || configuration.priority(of: $0) > own }
  }

  /// Records the age of the oldest pending sync, also just before Raft learns of its end.
  mutating func measureSync(_ raft: inout Raft, at now: MonotonicTime) {
    guard comparison != nil, let wait = raft.syncWait(at: now) else { return }
    comparison?.record(wait, for: .sync)
  }

  /// The result may have waited in the inbox, so only the timer measures the applier. This makes the window count.
  mutating func applied() { comparison?.record(0, for: .apply) }

  mutating func measured(roundTrip: UInt64, to peer: MemberID, _ raft: inout Raft, at now: MonotonicTime) {
    guard comparison != nil else { return }
    comparison?.record(roundTrip, for: .roundTrip(peer.rawValue))
    raft.step(.roundTrip(roundTrip, to: peer), at: now)
  }

  mutating func received(_ report: DelayReport, from peer: MemberID, at now: MonotonicTime) {
    comparison?.receive(report, from: peer.rawValue, at: now.nanoseconds)
  }

  /// A transfer helps only if the others form a quorum without this member.
  private static func view(
    of raft: borrowing Raft, _ progress: [PeerProgress], myself: MemberID, at now: MonotonicTime
  ) -> DelayComparison.View {
    let membership = raft.membership
    let live = progress.filter { $0.isConnected && now.since($0.lastHeard) < successorSilence }
    let hasQuorum = membership.hasQuorum { voter in live.contains { $0.id == voter } }
    return DelayComparison.View(
      leader: raft.status.leader?.rawValue, peers: membership.voters.filter { $0 != myself }.map(\.rawValue),
      successors: hasQuorum ? live.filter { $0.mode == .replicate }.map(\.id.rawValue) : [])
  }
}

extension DelayComparison.Transfer {
  func warning(naming successor: String) -> LogLine {
    let part =
      switch cause {
      case .timer: "CPU"
      case .sync: "disk"
      case .apply: "applier"
      case .silence, .roundTrip: "network"
      }
    return .warning(
      "transferring leadership because this member is much slower than a follower; check its \(part)",
      metadata: MemberEvent.slowLeaderTransferred.metadata([
        "to": "\(successor)", "delay": "\(delay / 1_000_000)ms",
      ]))
  }
}
