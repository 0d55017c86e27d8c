internal import Keyspace
internal import NIOCore
internal import Raft
internal import Reconfiguration

/// A member's connections, and what its peers have said about themselves. It is a class because closing a
/// connection may call back into it at once. It is confined to the consensus loop's event loop.
///
/// Invariant: `links` is sorted by slot, has at most one link for each slot, and none for this member's own.
final class PeerSet {
  private(set) var links: [PeerLink] = []
  var listener: PeerListener?
  /// Links dial only once their peers can call back.
  var isListening = false
  /// The last announcement on each open incoming connection.
  var announcements: [MemberID: Announcement] = [:]
  /// What this member last announced.
  var announced: Announcement?
  /// Members that introduced themselves with a newer member table than this member has.
  var guests: [Announcement] = []
  /// The process that each peer last connected from.
  var processes: [MemberID: UInt64] = [:]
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

  /// Returns the highest level that a connected peer understands, if it is known.
  func level(of id: MemberID) -> FeatureLevel? {
    link(to: id).flatMap { $0.speaksVersion4 ? announcements[id]?.level : .v1 }
  }

  /// Keeps links to exactly these slots, and ends the connections of all others.
  func keepLinks(to slots: [MemberSlot], making make: (MemberSlot) -> PeerLink) {
    let dropped = links.filter { !slots.contains($0.slot) }
    links = Set(slots).sorted { $0.initialID < $1.initialID }.map { slot in
      links.first { $0.slot == slot } ?? make(slot)
    }
    for link in dropped {
      link.stop()
      listener?.dropConnections(from: link.slot)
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
      link.send(.consensus(MessageCodec.encode(copy)), over: lane)
    }
    guard case .append(let append) = message.content else {
      return link.send(.consensus(MessageCodec.encode(message)))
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
