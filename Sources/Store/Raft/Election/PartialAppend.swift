internal import PlantedBugs

/// An append whose bytes are still arriving. The paper takes a message's transmission to be instant (§5.6).
///
/// At 25 Mbit/s, an entry of 1 MB takes 640 ms to reach two followers, and the heartbeats behind it wait as long.
/// So each part counts as a heartbeat, and gets a response for the leader's check-quorum. A gap between two parts is
/// probably a full link or a retransmission, because a kernel goes on sending for a process that has stopped. The
/// follower therefore waits longer for the next part than for a heartbeat.
struct PartialAppend: Sendable {
  /// Until then the follower neither campaigns nor votes.
  var awaitedUntil: MonotonicTime
  /// When the follower last responded, or else when the first part came.
  var respondedAt: MonotonicTime
}

extension Raft {
  /// The part's term is unknown, so it only prolongs a contact that a whole message has made.
  mutating func receiving(from sender: MemberID) {
    guard !Planted.has(.ignoresPartialFrames) else { return }
    if let at = state.position(of: sender) { state.leader?.peers[at].lastHeard = now }
    guard let follower = state.follower, follower.leader == sender else { return }
    var partial = PartialAppend(
      awaitedUntil: now.advanced(by: timeout.patience(at: now)),
      respondedAt: follower.partialAppend?.respondedAt ?? now)
    if now.since(partial.respondedAt) >= configuration.heartbeatInterval {
      partial.respondedAt = now
      // Round 0 confirms no read.
      send(.heartbeatResponse(HeartbeatResponse(agreed: follower.agreed, sent: 0, round: 0)), to: sender)
    }
    state.follower?.partialAppend = partial
    hear(leader: sender)
  }
}
