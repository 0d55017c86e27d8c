internal import MemberHealth
internal import NIOCore
internal import PlantedBugs
internal import Raft

/// Keeps heartbeats, votes, reads and lease renewals from waiting behind data.
///
/// A member sends over the connection that it has dialed, so the return direction of the peer's connection is idle.
/// That is the *control lane*, which it uses while its own connection has a `Backlog`. Suppose that 16 MB of appends
/// are queued at 25 Mbit/s. A heartbeat behind them takes 5 s, and a read would wait as long. Its copy in the control
/// lane shares the link with the appends, and arrives at once. etcd has a separate stream for the same reason.
extension PeerSet {
  static let pingInterval = TimeAmount.milliseconds(300)

  /// Returns the control lane to the link's peer, if it has one and needs it now.
  func controlLane(beside link: PeerLink) -> PeerListener.Connection? {
    guard link.isBacklogged, !Planted.has(.controlQueuesBehindData), let connection = incoming(beside: link)
    else { return nil }
    return connection.hasControlLane ? connection : nil
  }

  /// Sends a frame whose order does not matter, and whose loss its sender makes up for.
  func sendAhead(_ frame: PeerFrame, to id: MemberID) {
    guard let link = link(to: id) else { return }
    if let lane = controlLane(beside: link) { link.send(frame, over: lane) } else { link.send(frame) }
  }

  /// Whether the peer's own connection has delivered anything lately. Only then does its control lane count, or a
  /// leader whose appends reach nobody could stay in office.
  func hears(_ link: PeerLink, at now: NIODeadline) -> Bool {
    incoming(beside: link).map { now - link.longestRoundTrip * 2 < $0.lastHeard } ?? false
  }

  /// The pongs give the round trips for `/metrics` and the election timeout, and each link's `Backlog`.
  func pingIfDue(at now: NIODeadline) {
    guard now >= nextPing else { return }
    nextPing = now + Self.pingInterval
    for link in links where link.speaksVersion4 {
      link.ping(at: now)
      // A connection that stalls while the peer responds is on a full link. A new one would only repeat its data.
      let isFull =
        link.backlog.isDraining(since: now - link.longestRoundTrip * 2)
        && incoming(beside: link).map { now - link.longestRoundTrip < $0.lastHeard } == true
      let timeout = link.longestRoundTrip * (isFull ? 10 : 2)
      link.setStallTimeout(timeout)
      incoming(beside: link)?.setStallTimeout(timeout)
    }
  }

  func respond(toPingAt time: UInt64, from peer: MemberID) {
    if link(to: peer)?.speaksVersion4 == true { sendAhead(.pong(time), to: peer) }
  }

  /// Returns the round trip in nanoseconds, or nil if the time is not one that this member has sent.
  func receivedPong(toPingAt time: UInt64, from peer: MemberID, at now: NIODeadline) -> UInt64? {
    guard time <= now.uptimeNanoseconds else { return nil }
    link(to: peer)?.backlog.receivedPong(toPingAt: .uptimeNanoseconds(time), at: now)
    return now.uptimeNanoseconds - time
  }

  func sendReports(of monitor: ReadinessMonitor) {
    for link in links { sendReport(of: monitor, over: link) }
  }

  /// Each link also begins with a report. A leader that fell silent before its first would be taken for a release that
  /// sends none, and its followers would stay ready for a whole election timeout.
  func sendReport(of monitor: ReadinessMonitor, over link: PeerLink) {
    guard link.speaksVersion4, let peer = link.peer else { return }
    let frame = PeerFrame.report(.progress(monitor.report(to: peer.rawValue)))
    // The releases that send no such reports close a connection whose control lane has one.
    if monitor.hasReport(from: peer.rawValue) { sendAhead(frame, to: peer) } else { link.send(frame) }
  }

  func incoming(beside link: PeerLink) -> PeerListener.Connection? {
    link.peer.flatMap { listener?.connection(from: $0) }
  }
}
