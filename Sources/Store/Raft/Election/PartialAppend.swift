internal import PlantedBugs

/// An append whose bytes are still arriving. The paper takes a message's transmission to be instant (§5.6).
///
/// At 25 Mbit/s, an entry of 1 MB takes 640 ms to reach two followers, and the heartbeats behind it wait as long.
/// So each part counts as a heartbeat, and gets a response for the leader's check-quorum.
///
/// On a slow link, a gap between two parts is probably a retransmission. So the election timer starts only after a
/// grace period of four times what frames have lately taken to arrive: 200 ms for a frame that began 50 ms ago. Frames
/// that arrive within a heartbeat interval earn none, so on a fast link a leader that stops in mid-frame is replaced
/// as soon as any other.
struct PartialAppend: Hashable, Sendable {
  let startedAt: MonotonicTime
  /// When the election timer starts, unless another part comes.
  var graceEnd: MonotonicTime
  /// When the follower last responded, or else when the first part came.
  var respondedAt: MonotonicTime
}

extension Raft {
  /// The part's term is unknown, so it only prolongs a contact that a whole message has made.
  mutating func receiving(from sender: MemberID, isLast: Bool) {
    guard !Planted.has(.ignoresPartialFrames) else { return }
    if let at = state.position(of: sender) { state.leader?.peers[at].lastHeard = now }
    guard let follower = state.follower, follower.leader == sender else { return }
    var partial = follower.partialAppend ?? PartialAppend(startedAt: now, graceEnd: now, respondedAt: now)
    var grace = follower.grace
    let elapsed = now.since(partial.startedAt)
    if elapsed > configuration.heartbeatInterval {
      grace.raise(to: min(4 * elapsed, timeout.patience(at: now) - electionTimeout), at: now)
    }
    partial.graceEnd = now.advanced(by: grace.value(at: now))
    if now.since(partial.respondedAt) >= configuration.heartbeatInterval {
      partial.respondedAt = now
      // Round 0 confirms no read.
      send(.heartbeatResponse(HeartbeatResponse(agreed: follower.agreed, sent: 0, round: 0)), to: sender)
    }
    state.follower?.grace = grace
    state.follower?.partialAppend = isLast ? nil : partial
    hear(leader: sender)
  }
}
