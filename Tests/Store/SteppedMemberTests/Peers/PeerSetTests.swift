import MetricTypes
import NIOCore
import NIOEmbedded
import Raft
import StoreConfiguration
import Testing

@testable import Member

/// Links and a listener without a member, so that each frame and each callback is the test's.
@Suite struct PeerSetTests {
  private final class Owner: PeerLinkOwner, PeerListenerOwner {
    let events = Recorder<String>()

    func hello(for link: PeerLink) -> Hello { PeerSetTests.hello(from: MemberID(1)) }
    func isWelcome(_: MemberID, _: Hello.MembershipState, incarnation: UInt64, over: PeerLink) -> Bool {
      true
    }
    func linkOpened(_: PeerLink, to: MemberID) { events.add("opened") }
    func linkClosed(_: PeerLink, to: MemberID) { events.add("link closed") }
    func linkRefused(_: PeerLink, _: Welcome) { events.add("refused") }
    func received(_ frame: PeerFrame, inControlLaneOf: PeerLink) { events.add("lane \(frame)") }
    func receivedHello(_: Hello) -> Welcome { PeerSetTests.welcome }
    func received(_ frame: PeerFrame, from: MemberID) { events.add("\(frame)") }
    func receivedPartOfFrame(from: MemberID, isLast: Bool) { events.add(isLast ? "last part" : "part") }
    func receivedAll() { events.add("all") }
    func consensusConnectionClosed(from: MemberID) { events.add("gone") }

    func connectionOpened(_ connection: PeerListener.Connection, from hello: Hello) {
      connection.onClose = { [events] in events.add("closed \(hello.process)") }
    }
  }

  private static let id = MemberID(2 << 40)
  private static let welcome = Welcome.accepted(id, .joining, incarnation: 1)

  private static func hello(from: MemberID = id, _ purpose: Hello.Purpose = .consensus, process: UInt64 = 0)
    -> Hello
  {
    Hello(
      clusterID: 1, from: from, to: MemberID(1), membershipState: .joining, incarnation: 1, process: process,
      purpose: purpose)
  }

  /// A link to one peer, which has yet to dial, and a listener.
  private final class Subject {
    let platform = SteppedPlatform()
    let peers = PeerSet()
    let traffic = PeerTraffic()
    let link: PeerLink
    let listener: PeerListener
    let events: Recorder<String>
    weak var owner: Owner?

    init(speaksVersion4: Bool = true) {
      let (owner, logger) = (Owner(), Recorder<String>().logger)
      (self.owner, events) = (owner, owner.events)
      link = PeerLink(
        slot: MemberSlot(initialID: id), traffic: traffic, network: platform.sockets,
        eventLoop: platform.loop,
        logger: logger, longestRoundTrip: .seconds(1), owner: owner)
      listener = PeerListener(
        eventLoop: platform.loop, logger: logger, owner: owner, traffic: traffic,
        speaksVersion4: speaksVersion4)
      _ = listener.listen(on: Address(host: "a", port: 1), of: platform.sockets)
      peers.listener = listener
      peers.keepLinks([LinkPlan(slot: link.slot, targets: [])], dials: false) { _ in link }
      setTargets("b")
      platform.sockets.servers["b"] = { _ in }
    }

    deinit { platform.end() }

    func setTargets(_ hosts: String...) {
      link.setTargets(hosts.map { MemberURL(Address(host: $0, port: 1)) })
    }

    /// Gives the link a new connection, and responds to its hello.
    @discardableResult
    func dial(response: PeerFrame = .welcomeVersion4(welcome)) throws -> ScriptedConnection {
      link.drop()
      platform.run()
      link.dial()
      platform.run()
      let connection = try #require(platform.sockets.connections.last)
      (connection.frames, events.values) = ([], [])
      connection.send(response)
      platform.run()
      return connection
    }

    @discardableResult
    func accept(_ hello: Hello = hello()) -> ScriptedConnection {
      let connection = platform.sockets.connect()
      connection.send(.hello(hello))
      events.values = []
      return connection
    }
  }

  // MARK: Links

  @Test func `a link describes its last handshake`() throws {
    let subject = Subject()
    let redirect = PeerFrame.welcomeVersion4(.redirected(reason: "", TableCopy(clusterID: 1)))
    let responses = [
      .welcomeVersion4(Self.welcome), redirect, .welcome(.refusedIncarnation), .welcome(Self.welcome),
    ]

    let states = try responses.map { response in
      try subject.dial(response: response)
      let link = subject.link
      let flags = ["tried": link.wasTried, "v4": link.speaksVersion4, "redirected": link.wasRedirected]
      return (subject.events.values + flags.filter(\.value).keys.sorted()).joined(separator: " ")
    }

    #expect(
      states == ["opened all tried v4", "refused redirected tried v4", "refused tried", "opened all tried"])
    #expect(subject.link.peerState == .joining)
  }

  @Test func `a link waits for URLs, and begins with the first of a new list`() {
    let subject = Subject()
    subject.setTargets()
    subject.link.dial()
    subject.setTargets("x")
    subject.link.dial()
    #expect(!subject.link.wasTried)

    subject.setTargets("y", "z")
    subject.platform.run(milliseconds: 15)

    #expect(subject.platform.sockets.dialed == ["x", "y", "z"] && subject.link.wasTried)
  }

  @Test func `a dial whose connection has already reported its end is repeated, until the stop`() {
    let subject = Subject()
    subject.platform.sockets.servers["b"] = { [unowned subject] in
      $0.close()
      subject.platform.run()
    }
    subject.link.dial()
    subject.platform.run(milliseconds: 5)
    #expect(subject.platform.sockets.dialed.count == 2)

    subject.link.dial()
    subject.link.stop()
    subject.platform.run(milliseconds: 1000)

    #expect(subject.platform.sockets.dialed.count == 3)
  }

  @Test func `frames leave once and in order, and their bytes are counted`() throws {
    let subject = Subject()
    let connection = try subject.dial()
    // Equal appends share a frame. Each of the others differs from the one before it in one respect.
    let variants: [(term: Term, commit: LogIndex, payload: [UInt8])] = [
      (1, 0, [0, 0]), (1, 0, [0, 0]), (2, 0, [0, 0]), (2, 1, [0, 0]), (2, 1, [0, 1]), (2, 1, [1, 1]),
    ]
    let appends = variants.map { term, commit, payload in
      let entry = Entry(index: 1, term: 1, kind: .command, payload: payload)
      return Message(
        term: term, content: .append(Append(previous: .origin, entries: [entry], commit: commit)))
    }
    let messages = appends + [Message(term: 2, content: .voteResponse(granted: true))]

    for message in messages { subject.peers.send(message, to: Self.id) }
    subject.peers.broadcast(.report(.unknown([9])))
    subject.peers.flush()

    let frames = messages.map { PeerFrame.consensus($0.encoded) } + [.report(.unknown([9]))]
    #expect(connection.frames == frames)
    #expect(subject.traffic[Self.id].sentBytes.current == UInt64(frames.flatMap(\.encoded).count))
  }

  @Test func `a new connection inherits neither frames nor a backlog`() throws {
    let subject = Subject()
    try subject.dial()
    subject.link.send(.report(.unknown(Array(repeating: 0, count: 40_000))))
    subject.link.flush()
    subject.link.send(.ping(1))
    #expect(subject.link.backlog.hasData)

    let connection = try subject.dial()
    subject.link.flush()

    #expect(connection.frames == [] && !subject.link.backlog.hasData)
  }

  @Test func `bytes that have left do not fill the send buffer`() throws {
    let subject = Subject()
    let connection = try subject.dial()
    let mebibyte = ByteBuffer(bytes: PeerFrame.report(.unknown(Array(repeating: 0, count: 1 << 20))).encoded)

    for count in 0..<256 {
      connection.isReading = count < 2
      subject.link.send(encoded: mebibyte)
      subject.link.flush()
    }

    #expect(connection.isActive && connection.frames.count == 2)
  }

  @Test func `pings keep their interval, and set the stall timeout of both connections`() throws {
    let subject = Subject()
    let (outgoing, incoming, start) = (try subject.dial(), subject.accept(), subject.platform.loop.now)
    subject.link.backlog.sent(bytes: 1 << 20)
    subject.link.backlog.receivedPong(toPingAt: start, at: start)

    let interval = UInt64(PeerSet.pingInterval.nanoseconds / 1_000_000)
    let timeouts = [0, interval - 1, interval, 1000].map {
      subject.peers.pingIfDue(at: start + .milliseconds(Int64($0)))
      return [outgoing.stallTimeout, incoming.stallTimeout]
    }
    subject.peers.flush()

    let pings = outgoing.frames.pings.map { ($0 - start.uptimeNanoseconds) / 1_000_000 }
    let expected: [[TimeAmount?]] = [10, 10, 10, 2].map { [.seconds($0), .seconds($0)] }
    #expect(pings == [0, interval, 1000])
    #expect(timeouts == expected)
  }

  @Test func `round trips have etcd's 16 buckets, the last of which ends at 3.2768 s`() {
    let roundTrips = PeerTraffic.Counters().roundTrips

    roundTrips.record(nanoseconds: 3_276_800_000)
    roundTrips.record(nanoseconds: 3_276_800_001)

    #expect(roundTrips.cumulativeCounts.dropFirst(14) == [0, 1, 2])
  }

  @Test func `connections allow for a round trip of the election timeout, and at least a second`() {
    let timings = [500, 3000].map {
      Timing(heartbeatInterval: .milliseconds(50), electionTimeout: .milliseconds($0))
    }

    #expect(timings.map(\.longestRoundTrip) == [.seconds(1), .seconds(3)])
  }

  @Test func `a receiver retains its connection only until that has closed`() {
    let receiver = FrameReceiver()
    receiver.connection = ScriptedConnection(EmbeddedEventLoop())

    receiver.closed()

    #expect(receiver.connection == nil)
  }

  // MARK: The listener

  @Test(arguments: [false, true], [false, true])
  func `protocol 4 needs both sides`(speaks: Bool, isOffered: Bool) {
    let subject = Subject(speaksVersion4: speaks)
    var hello = Self.hello()
    if isOffered { hello.offerVersion4() }

    let frames = subject.accept(hello).frames

    #expect(frames == [speaks && isOffered ? .welcomeVersion4(Self.welcome) : .welcome(Self.welcome)])
  }

  @Test(arguments: [
    (Hello.Purpose.consensus, "part, all, last part, ping(1), all, ping(1), all, closed 0, gone"),
    (.snapshot, "all, all, all, closed 0"),
  ])
  func `only a consensus connection reports its frames, their parts and its end`(
    purpose: Hello.Purpose, events: String
  ) {
    let subject = Subject()
    let (connection, bytes) = (subject.accept(Self.hello(purpose)), PeerFrame.ping(1).encoded)

    for part in [bytes[..<10], bytes[10...], bytes[...]] { connection.send(bytes: part) }
    connection.close()
    subject.platform.run()

    #expect(subject.events.values.joined(separator: ", ") == events)
    #expect(subject.traffic[Self.id].receivedBytes.current == 34)
    #expect(subject.listener.connection(from: Self.id) == nil)
  }

  @Test func `a claimant of a slot has been heard after the given time`() {
    let subject = Subject()
    subject.accept()
    let now = subject.platform.loop.now

    let claimants = [now - .nanoseconds(1), now].map {
      subject.listener.claimants(of: subject.link.slot, since: $0)
    }

    #expect(claimants == [[Self.id], []])
  }

  @Test(arguments: [false, true])
  func `connections are closed in the order of their arrival`(stops: Bool) {
    let subject = Subject()
    for process in UInt64(0)..<20 { subject.accept(Self.hello(.snapshot, process: process)) }

    if stops { subject.listener.stop() } else { subject.listener.dropConnections() }
    subject.platform.run()

    #expect(subject.events.values == (0..<20).map { "closed \($0)" })
  }

  @Test(arguments: [false, true])
  func `a stop and a crash both release the owner, but only a stop closes sockets`(crashes: Bool) throws {
    let subject = Subject()
    let connections = [try subject.dial(), subject.accept()]

    if crashes { subject.peers.abandon() } else { subject.peers.stop() }
    // A stop that follows a crash has nothing left to close.
    subject.peers.stop()

    let areActive = (connections + [subject.platform.sockets.connect()]).map(\.isActive)
    #expect(areActive == [crashes, crashes, crashes] && subject.owner == nil)
  }
}
