internal import NIOCore
internal import Raft

/// A member's connections. It is a class because closing a
/// connection may call back into it at once. It is confined to the consensus loop's event loop.
///
/// Invariant: `links` is sorted by slot, has at most one link for each slot, and none for this member's own.
final class PeerSet {
  /// A peer sends a report in each period.
  private static let contactTime = ReadinessTracker.period * 4
  private static let recently = TimeAmount.milliseconds(2500)

  private(set) var links: [PeerLink] = []
  var listener: PeerListener?
  var nextPing = NIODeadline.distantPast
  /// The last append since `flush`, which the next follower usually gets too.
  private var lastAppend: (message: Message, frame: ByteBuffer)?

  /// Returns the link that is open to exactly this data directory. What is meant for one directory must not reach
  /// another in the same slot.
  func link(to id: MemberID) -> PeerLink? {
    links.first { $0.peer == id }
  }

  func link(toSlotOf id: MemberID) -> PeerLink? {
    links.first { $0.slot.holds(id) }
  }

  /// The peers with an open link, or whose own connection has delivered something lately. Nothing is sent over that
  /// connection, so it can stay open for ever after a cut.
  func contacts(at now: NIODeadline) -> Set<MemberID> {
    let callers = links.flatMap { listener?.claimants(of: $0.slot, since: now - Self.contactTime) ?? [] }
    return Set(callers).union(links.compactMap(\.peer))
  }

  func state(of link: PeerLink, at now: NIODeadline) -> LinkState {
    LinkState(
      slot: link.slot, peer: link.peer, peerState: link.peerState, speaksVersion4: link.speaksVersion4,
      wasTried: link.wasTried, wasRedirected: link.wasRedirected, target: link.target,
      dialFailure: link.dialFailure,
      hasCalledBack: incoming(beside: link) != nil,
      isContested: listener?.claimants(of: link.slot, since: now - Self.recently).count ?? 0 > 1)
  }

  /// Keeps exactly these links, and ends the connections of all other slots. With `dials`, new links dial at once.
  func keepLinks(_ plans: [LinkPlan], dials: Bool, making make: (MemberSlot) -> PeerLink) {
    let dropped = links.filter { link in !plans.contains { $0.slot == link.slot } }
    let kept = plans.map { plan in links.first { $0.slot == plan.slot } ?? make(plan.slot) }
    links = kept
    for link in dropped {
      link.stop()
      listener?.dropConnections(from: link.slot)
    }
    for (link, plan) in zip(kept, plans) {
      link.setTargets(plan.targets)
      if dials, link.target == nil { link.dial() }
    }
  }

  /// Ends all connections, so that new ones begin with a handshake.
  func dropConnections() {
    for link in links { link.drop() }
    listener?.dropConnections()
  }

  /// Sends a frame of protocol 4 to every peer that understands it.
  func broadcast(_ frame: PeerFrame) {
    for link in links where link.speaksVersion4 { link.send(frame) }
  }

  func send(_ message: Message, to id: MemberID) {
    guard let link = link(to: id) else { return }
    if let lane = controlLane(beside: link), let copy = message.overtakingCopy {
      // The original goes too, because only a heartbeat in order reveals a lost append.
      link.send(.consensus(copy.encoded), over: lane)
    }
    guard case .append(let append) = message.content else {
      return link.send(.consensus(message.encoded))
    }
    // Equal appends share their array of entries, so comparing them reads no payload.
    if let lastAppend, lastAppend.message == message { return link.send(encoded: lastAppend.frame) }
    var frame = ByteBuffer()
    PeerFrame.writeConsensus(MessageCodec.parts(of: append, term: message.term), to: &frame)
    lastAppend = (message, frame)
    link.send(encoded: frame)
  }

  func flush() {
    lastAppend = nil
    for link in links { link.flush() }
  }

  func stop() {
    for link in links { link.stop() }
    listener?.stop()
  }

  /// Ends without closing anything, as a crash does.
  func abandon() {
    for link in links { link.abandon() }
    listener?.abandon()
    links = []
    listener = nil
  }
}
