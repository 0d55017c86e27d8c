import Bytes
import Keyspace
import NIOCore
import NIOEmbedded
import Raft
import StoreConfiguration

@testable import Member

/// Plays another member. By itself it does only what keeps a cluster going, and the test sends all other frames.
final class ScriptedPeer {
  enum Role { case silent, follower, leader }

  let host: String
  var id: MemberID
  var role = Role.silent
  var incarnation: UInt64 = 7
  var process: UInt64 = 1
  var state = Hello.MembershipState.member(since: 0)
  var isOld = false
  /// The response to the member's hello, if that is not to be accepted.
  var refusal: Welcome?
  var lineage: Lineage?
  var respondsToReads = true
  var respondsToPings = true
  var acknowledges = true
  private(set) var term: Term = 0
  var log: [Entry] = []
  /// The connection that the member has dialed, over which it sends.
  private(set) var link: ScriptedConnection
  /// The connection that this peer has dialed.
  private(set) var incoming: ScriptedConnection
  /// A leader responds to a read only once it has an entry of its own term.
  private var waitingRead: UInt64?
  private unowned let fixture: MemberFixture

  init(_ host: String, id: MemberID, _ fixture: MemberFixture) {
    (self.host, self.id, self.fixture) = (host, id, fixture)
    (link, incoming) = (ScriptedConnection(fixture.platform.loop), ScriptedConnection(fixture.platform.loop))
  }

  var url: String { "http://\(host):2380" }
  var announcement: Announcement { Announcement(level: .latest, slot: id, peerURLs: [url], tableIndex: 0) }
  var last: LogPosition { log.last?.position ?? .origin }

  var commands: [Command] {
    log.filter { $0.kind == .command }.compactMap {
      try? CommandCodec.decode(shared: $0.payload, from: CommandEnvelope.headerLength)
    }
  }

  func hello(_ purpose: Hello.Purpose = .consensus) -> Hello {
    let identity = fixture.member.identity
    var hello = Hello(
      clusterID: identity.clusterID, from: id, to: identity.memberID, membershipState: state,
      incarnation: incarnation, process: process, purpose: purpose)
    if purpose == .consensus, !isOld { hello.offerVersion4() }
    return hello
  }

  func listen() {
    fixture.platform.sockets.servers[host] = { [unowned self] connection in
      link = connection
      connection.onFrame = { [unowned self, unowned connection] in respond(to: $0, over: connection) }
    }
  }

  /// Dials the member, which dials back.
  func connect(announces: Bool = true) {
    listen()
    incoming = fixture.platform.sockets.connect()
    incoming.send(.hello(hello()))
    if let lineage { incoming.send(.report(.lineage(lineage))) }
    if announces, !isOld { incoming.send(.announce(announcement)) }
    fixture.run()
  }

  func disconnect() {
    fixture.platform.sockets.servers[host] = nil
    link.close()
    incoming.close()
    fixture.run()
  }

  func send(_ frame: PeerFrame) {
    incoming.send(frame)
    fixture.run()
  }

  func frame(_ content: Message.Content) -> PeerFrame {
    .consensus(Message(term: term, content: content).encoded)
  }

  /// Takes over as the leader, with the log of `predecessor`. It appends no entry of its own yet.
  func lead(term: Term, after predecessor: ScriptedPeer? = nil) {
    predecessor?.role = .silent
    (role, self.term, log) = (.leader, term, predecessor?.log ?? log)
    beat()
    fixture.run()
  }

  /// Replicates an entry, and commits it unless told otherwise.
  func append(_ kind: Entry.Kind = .empty, _ payload: [UInt8] = [], commits: Bool = true) {
    let (previous, entry) = (last, Entry(index: last.index + 1, term: term, kind: kind, payload: payload))
    log.append(entry)
    send(frame(.append(Append(previous: previous, entries: [entry], commit: commits ? entry.index : 0))))
    if let context = waitingRead.take() {
      send(frame(.readIndexResponse(context: context, index: entry.index)))
    }
  }

  func append(_ command: Command, commits: Bool = true) {
    append(.command, CommandEnvelope.encode(origin: id, id: 0, command: command.bytes), commits: commits)
  }

  func append(_ forward: Forward) {
    append(
      .command, CommandEnvelope.encode(origin: fixture.id, id: forward.id, command: forward.command.bytes))
  }

  private func beat() {
    guard role == .leader else { return }
    incoming.send(frame(.heartbeat(Heartbeat(commit: 0, sent: 0, round: 0))))
    let interval = TimeAmount(fixture.configuration.timing.electionTimeout / 2)
    fixture.platform.loop.assumeIsolated().scheduleTask(in: interval) { [weak self] in self?.beat() }
  }

  private func respond(to received: PeerFrame, over connection: ScriptedConnection) {
    switch received {
    case .hello(let hello):
      let welcome = refusal ?? .accepted(id, state, incarnation: incarnation)
      connection.send(hello.offersVersion4 && !isOld ? .welcomeVersion4(welcome) : .welcome(welcome))
    case .ping(let time) where role != .silent && respondsToPings: incoming.send(.pong(time))
    case .consensus(let bytes):
      if let content = (try? Message(decoding: bytes)).flatMap(response) { incoming.send(frame(content)) }
    default: break
    }
  }

  private func response(to message: Message) -> Message.Content? {
    if role == .leader, respondsToReads, case .readIndex(let context) = message.content {
      if last.term == term { return .readIndexResponse(context: context, index: last.index) }
      waitingRead = context
    }
    guard role == .follower else { return nil }
    if case .preVote = message.content { return .preVoteResponse(granted: true, asked: message.term) }
    term = message.term
    switch message.content {
    case .vote: return .voteResponse(granted: true)
    case .heartbeat(let beat):
      return .heartbeatResponse(HeartbeatResponse(agreed: last.index, sent: beat.sent, round: beat.round))
    case .append(let append) where acknowledges:
      guard append.previous.index <= last.index else {
        return .appendResponse(.rejected(previous: append.previous.index, hint: last))
      }
      log += append.entries.filter { $0.index > last.index }
      return .appendResponse(.accepted(agreed: last.index, durable: last.index))
    default: return nil
    }
  }
}
