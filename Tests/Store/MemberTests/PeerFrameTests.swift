import Bytes
import Keyspace
import NIOCore
import Raft
import Testing

@testable import Member

@Suite("Frames between members")
struct PeerFrameTests {
  static let examples: [PeerFrame] = [
    .hello(
      Hello(
        clusterID: 7, from: MemberID(1), to: MemberID(2), membershipState: .bootstrapping, incarnation: 99,
        process: 5,
        purpose: .snapshot)),
    .hello(
      Hello(
        clusterID: 7, from: MemberID(1), to: MemberID(2), membershipState: .joining, incarnation: 99,
        process: 5,
        purpose: .consensus)),
    .hello(
      Hello(
        clusterID: 7, from: MemberID(1), to: MemberID(2), membershipState: .member(since: 1 << 40),
        incarnation: 99,
        process: 5, purpose: .consensus)),
    .hello(
      Hello(
        clusterID: 7, from: MemberID(1), to: MemberID(2), membershipState: .joining, incarnation: 0,
        process: 5,
        purpose: .inquiry)),
    .welcome(.accepted(MemberID(4), .member(since: 9), incarnation: 5)),
    .welcome(.accepted(MemberID(4), .bootstrapping, incarnation: 5)),
    .welcome(.refusedIncarnation),
    .welcome(.refusedReplaced(by: MemberID(6))),
    .welcome(.refused(reason: "another cluster")),
    .consensus([1, 2, 3]),
    .consensus([]),
    .forward(term: 3, id: 4, payload: [9, 9]),
    .forwardRefused(id: 8, isOverload: true),
    .leaseQuery(id: 1, lease: -5, renews: false),
    .leaseResponse(id: 1, .time(remaining: 3, granted: 10)),
    .leaseResponse(id: 1, .notFound),
    .leaseResponse(id: 2, .notLeader),
    .snapshotOffer(
      SnapshotOffer(
        term: 4, position: LogPosition(index: 10, term: 3), membership: [1, 0], name: 77, size: 12)),
    .snapshotResume(offset: 1 << 40),
    .snapshotChunk(offset: 4096, bytes: [0, 255]),
    .snapshotDone,
    .snapshotAccepted,
    .hello(offer(introducing: nil)), .hello(offer(introducing: announcement)),
    .welcomeVersion4(.redirected(reason: "unknown", TableCopy(clusterID: 7, index: 3))),
    .announce(announcement), .report(.unknown([1])), .ping(5), .pong(5),
  ]

  private static let announcement = Announcement(
    level: .v2, slot: MemberID(1), peerURLs: ["http://a:1"], tableIndex: 9)

  private static func offer(introducing announcement: Announcement?) -> Hello {
    var hello = Hello(
      clusterID: 7, from: MemberID(1), to: MemberID(.max), membershipState: .joining, incarnation: 99,
      process: 5, purpose: .consensus)
    hello.offerVersion4(introducing: announcement)
    return hello
  }

  @Test("offer protocol 4 in a hello that the previous release accepts")
  func offersVersion4() {
    let hello = Self.offer(introducing: nil)
    #expect(
      hello.offersVersion4 && hello.version == 3 && MemberSlot(initialID: MemberID(.max)).holds(hello.to))
  }

  @Test("come out as they went in, however the stream is cut", arguments: [1, 2, 7, 100_000])
  func roundTrip(step: Int) throws {
    let stream = Self.examples.flatMap(\.encoded)
    var decoder = FrameDecoder()
    var frames: [PeerFrame] = []
    var rest = stream[...]
    while !rest.isEmpty {
      var bytes = ByteBuffer(bytes: rest.prefix(step))
      rest = rest.dropFirst(step)
      decoder.append(&bytes)
      while let frame = try decoder.next() { frames.append(frame) }
    }
    #expect(frames == Self.examples)
  }

  @Test("with any byte changed are refused or wait for more, and never trap")
  func mutated() {
    for example in Self.examples {
      let encoded = example.encoded
      for index in encoded.indices {
        var corrupt = encoded
        corrupt[index] ^= 0x41
        var decoder = FrameDecoder()
        var bytes = ByteBuffer(bytes: corrupt)
        decoder.append(&bytes)
        let decoded = try? decoder.next()
        #expect(decoded ?? nil == nil)
      }
    }
  }

  @Test("made of random bytes behind a right sum decode to an error or a frame, and never trap")
  func random() {
    var generator = SystemRandomNumberGenerator()
    for _ in 0..<20_000 {
      let body = (0..<Int.random(in: 1...40, using: &generator)).map { index in
        index == 0
          ? UInt8.random(in: 0...14, using: &generator) : UInt8.random(in: 0...255, using: &generator)
      }
      _ = try? PeerFrame.decode(
        type: body[0], body: Array(body[1...]), checksum: PeerFrame.checksum(of: body))
    }
  }

  @Test("without a type end the connection")
  func empty() {
    var decoder = FrameDecoder()
    var bytes = ByteBuffer(repeating: 0, count: PeerFrame.headerLength)
    decoder.append(&bytes)
    #expect(throws: PeerFrameError.malformed(.truncated(needed: 1, available: 0))) { try decoder.next() }
  }

  @Test("that claim to be longer than any of ours end the connection at once")
  func tooLong() {
    var decoder = FrameDecoder()
    var bytes = ByteBuffer(bytes: [0xFF, 0xFF, 0xFF, 0x7F, 0, 0, 0, 0])
    decoder.append(&bytes)
    #expect(throws: PeerFrameError.tooLong(0x7FFF_FFFF)) { try decoder.next() }
  }

  private func decode(_ body: [UInt8]) throws(PeerFrameError) -> PeerFrame {
    try PeerFrame.decode(type: body[0], body: Array(body.dropFirst()), checksum: PeerFrame.checksum(of: body))
  }

  @Test func `say what is wrong with them`() {
    var foreign = Array(Self.examples[0].encoded.dropFirst(PeerFrame.headerLength))
    foreign[1] ^= 1

    #expect(throws: PeerFrameError.unknownType(99)) { try decode([99]) }
    #expect(throws: PeerFrameError.malformed(.invalid("not a Tern peer handshake"))) { try decode(foreign) }
    #expect(throws: PeerFrameError.self) { try decode([11, 0]) }
    let longHello = Array(Self.examples[0].encoded.dropFirst(PeerFrame.headerLength)) + [0]
    #expect(throws: PeerFrameError.self) { try decode(longHello) }
  }

  @Test(arguments: [0, 3, 99])
  func `of a later release give its version, whatever follows`(length: Int) throws {
    let body = [1] + Array("TERN".utf8) + [9, 0, 0, 0] + [UInt8](repeating: 255, count: length)

    guard case .hello(let hello) = try decode(body) else { throw PeerFrameError.unknownType(1) }

    #expect(hello.version == 9)
  }

  @Test func `reach nobody after an invalid one, and the end is reported once`() {
    let receiver = FrameReceiver()
    var events: [String] = []
    receiver.onFrame = { events.append("\($0)") }
    receiver.onReceivedAll = { events.append("all") }
    receiver.onClose = { events.append("closed: \($0 == .badChecksum)") }
    let valid = PeerFrame.snapshotDone.encoded

    for bytes in [valid, valid.dropLast() + [12], valid] { receiver.received(ByteBuffer(bytes: bytes)) }
    for _ in 0..<2 { receiver.closed() }
    receiver.receivedAll()
    #expect(receiver.onFrame == nil)

    #expect(events == ["snapshotDone", "closed: true"])
  }

  @Test(arguments: [(FeatureLevel.v1.rawValue, FeatureLevel.v1), (255, .latest)])
  func `announce no level above the latest of this release`(sent: UInt8, level: FeatureLevel) throws {
    var expected = Self.announcement
    var body = Array(PeerFrame.announce(expected).encoded.dropFirst(PeerFrame.headerLength))
    (body[1], expected.level) = (sent, level)

    #expect(try decode(body) == .announce(expected))
  }

  @Test func `an append in parts makes the frame of its whole bytes`() throws {
    let entries = [5000, 3, 2047, 2048, 70_000].enumerated().map { offset, size in
      let payload = (0..<size).map { UInt8($0 % 251) }
      return Entry(index: 301 + UInt64(offset), term: 7, kind: .command, payload: payload)
    }
    let append = Append(previous: LogPosition(index: 300, term: 7), entries: entries, commit: 299)
    let message = Message(term: 11, content: .append(append))
    var frame = ByteBuffer()

    PeerFrame.writeConsensus(MessageCodec.parts(of: append, term: 11), to: &frame)

    let bytes = message.encoded
    #expect(Array(buffer: frame) == PeerFrame.consensus(bytes).encoded)
    #expect(try Message(decoding: bytes) == message)
  }
}
