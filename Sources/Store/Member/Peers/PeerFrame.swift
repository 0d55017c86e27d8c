package import Bytes
internal import NIOCore
package import Raft

/// One message of the peer protocol.
///
/// On the wire it has a length (4 bytes, little-endian), a CRC32C, a type byte and the body. The length and
/// the checksum cover the type byte and the body.
package enum PeerFrame: Hashable, Sendable {
  case hello(Hello)
  case welcome(Welcome)
  /// A consensus message, as `Message.encoded` has it.
  case consensus([UInt8])
  /// A command for the leader of `term` only. If it is not appended in that term, the sender knows that it is
  /// lost once it applies an entry of a later term. A member's IDs ascend, and a leader accepts each once.
  case forward(term: Term, id: RequestID, payload: SharedBytes)
  case forwardRefused(id: RequestID, isOverload: Bool)
  /// A query to the leader about a lease, and its response.
  case leaseQuery(id: RequestID, lease: Int64, renews: Bool)
  case leaseResponse(id: RequestID, LeaseResponse)
  case snapshotOffer(SnapshotOffer)
  /// The receiver reports how many bytes of the offered snapshot it has.
  case snapshotResume(offset: UInt64)
  case snapshotChunk(offset: UInt64, bytes: [UInt8])
  case snapshotDone
  /// The receiver has verified the whole snapshot and handed it on.
  case snapshotAccepted

  // These belong to protocol 4, and go only to peers that have said that they understand it.
  case welcomeVersion4(Welcome)
  case announce(Announcement)
  indirect case report(PeerReport)
  /// The sender's clock, which a `pong` returns.
  case ping(UInt64)
  case pong(UInt64)

  package enum LeaseResponse: Hashable, Sendable {
    case time(remaining: Int64, granted: Int64)
    case notFound
    /// The member cannot tell, at least not yet. The query is repeated until its deadline.
    case notLeader
  }
}

package struct SnapshotOffer: Hashable, Sendable {
  /// The term of the leader that sends the snapshot.
  package var term: Term
  package var position: LogPosition
  package var membership: [UInt8]
  /// Identifies the snapshot's bytes. A partial transfer resumes only under the same name.
  package var name: UInt64
  package var size: UInt64

  package init(term: Term, position: LogPosition, membership: [UInt8], name: UInt64, size: UInt64) {
    self.term = term
    self.position = position
    self.membership = membership
    self.name = name
    self.size = size
  }
}

package enum PeerFrameError: Error, Equatable {
  case tooLong(UInt32)
  case badChecksum
  case unknownType(UInt8)
  case malformed(ByteReaderError)
}

extension PeerFrame {
  package static let headerLength = 8
  /// Exceeds the largest entry that a configuration may allow (64 MiB) by enough for the rest of a batch. No
  /// member sends a longer frame.
  package static let maximumLength: UInt32 = 80 << 20

  package var encoded: [UInt8] {
    var buffer = ByteBuffer()
    write(to: &buffer)
    return Array(buffer: buffer)
  }

  func write(to buffer: inout ByteBuffer) {
    let layout = layout
    Self.write(layout, rest: CollectionOfOne(layout.rest), to: &buffer)
  }

  /// Writes the frame of a consensus message that is the concatenation of `parts`.
  static func writeConsensus(_ parts: [SharedBytes], to buffer: inout ByteBuffer) {
    write(consensus([]).layout, rest: parts, to: &buffer)
  }

  /// A frame's type byte and body: up to two numbers of 8 bytes, and then bytes up to its end.
  private struct Layout {
    var type: UInt8
    var first: UInt64?
    var second: UInt64?
    var rest: SharedBytes

    init(_ type: UInt8, _ first: UInt64? = nil, _ second: UInt64? = nil, rest: SharedBytes = []) {
      (self.type, self.first, self.second, self.rest) = (type, first, second, rest)
    }

    init(_ type: UInt8, _ first: UInt64? = nil, encoding encode: (inout ByteWriter) -> Void) {
      var writer = ByteWriter(capacity: 64)
      encode(&writer)
      self.init(type, first, rest: SharedBytes(writer.bytes))
    }
  }

  private var layout: Layout {
    switch self {
    case .hello(let hello): Layout(1, encoding: hello.encode)
    case .welcome(let welcome): Layout(2, encoding: welcome.encode)
    case .consensus(let bytes): Layout(3, rest: SharedBytes(bytes))
    case .forward(let term, let id, let command): Layout(4, term, id, rest: command)
    case .forwardRefused(let id, let isOverload): Layout(5, id, rest: [isOverload ? 1 : 0])
    case .leaseQuery(let id, let lease, let renews):
      Layout(6, id, UInt64(bitPattern: lease), rest: [renews ? 1 : 0])
    case .leaseResponse(let id, let response): Layout(7, id, encoding: response.encode)
    case .snapshotOffer(let offer): Layout(8, encoding: offer.encode)
    case .snapshotResume(let offset): Layout(9, offset)
    case .snapshotChunk(let offset, let bytes): Layout(10, offset, rest: SharedBytes(bytes))
    case .snapshotDone: Layout(11)
    case .snapshotAccepted: Layout(12)
    case .welcomeVersion4(let welcome): Layout(13, encoding: welcome.encode)
    case .announce(let announcement): Layout(14, encoding: announcement.encode)
    case .report(let report): Layout(15, rest: SharedBytes(report.encoded))
    case .ping(let time): Layout(16, time)
    case .pong(let time): Layout(17, time)
    }
  }

  private static func write(_ layout: Layout, rest: some Collection<SharedBytes>, to buffer: inout ByteBuffer)
  {
    let numbers = (layout.first == nil ? 0 : 8) + (layout.second == nil ? 0 : 8)
    let length = rest.reduce(1 + numbers) { $0 + $1.count }
    buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: headerLength + length) { frame in
      let body = UnsafeMutableRawBufferPointer(rebasing: frame[headerLength..<headerLength + length])
      WireWriter.fill(body) { writer in
        writer.byte(layout.type)
        if let first = layout.first { writer.fixed(first) }
        if let second = layout.second { writer.fixed(second) }
        for part in rest { part.withUnsafeBytes { writer.raw($0) } }
      }
      WireWriter.fill(UnsafeMutableRawBufferPointer(rebasing: frame[..<headerLength])) {
        $0.fixed(UInt32(length))
        $0.fixed(CRC32C.sum(UnsafeRawBufferPointer(body)))
      }
      return headerLength + length
    }
  }

  package static func checksum(of body: [UInt8]) -> UInt32 { CRC32C.sum(body) }

  /// Decodes the bytes after a frame's header, which supplies `checksum`. The type is passed separately, so
  /// that a consensus message can use the body's array without a copy.
  static func decode(type: UInt8, body: [UInt8], checksum: UInt32) throws(PeerFrameError) -> PeerFrame {
    let seed = withUnsafeBytes(of: type) { CRC32C.sum($0) }
    guard CRC32C.sum(body, seed: seed) == checksum else { throw .badChecksum }
    var reader = ByteReader(body)
    do throws(ByteReaderError) {
      return type == 3 ? .consensus(body) : try decode(type, &reader)
    } catch .invalid(let what) where what == "type" {
      throw .unknownType(type)
    } catch {
      throw .malformed(error)
    }
  }

  private static func decode(_ type: UInt8, _ reader: inout ByteReader) throws(ByteReaderError) -> PeerFrame {
    let frame: PeerFrame
    switch type {
    case 1: frame = .hello(try Hello(from: &reader))
    case 2: frame = .welcome(try Welcome(from: &reader))
    case 4: frame = .forward(term: try reader.fixed(), id: try reader.fixed(), payload: reader.restShared())
    case 5: frame = .forwardRefused(id: try reader.fixed(), isOverload: try reader.flag())
    case 6:
      frame = .leaseQuery(id: try reader.fixed(), lease: try reader.fixed(), renews: try reader.flag())
    case 7: frame = .leaseResponse(id: try reader.fixed(), try LeaseResponse(from: &reader))
    case 8: frame = .snapshotOffer(try SnapshotOffer(from: &reader))
    case 9: frame = .snapshotResume(offset: try reader.fixed())
    case 10: frame = .snapshotChunk(offset: try reader.fixed(), bytes: reader.rest())
    case 11: frame = .snapshotDone
    case 12: frame = .snapshotAccepted
    case 13: frame = .welcomeVersion4(try Welcome(from: &reader))
    case 14: frame = .announce(try Announcement(from: &reader))
    case 15: frame = .report(PeerReport(decoding: reader.rest()))
    case 16: frame = .ping(try reader.fixed())
    case 17: frame = .pong(try reader.fixed())
    default: throw .invalid("type")
    }
    try reader.finish()
    return frame
  }
}

extension PeerFrame.LeaseResponse {
  fileprivate func encode(into writer: inout ByteWriter) {
    switch self {
    case .time(let remaining, let granted):
      writer.fixed(UInt8(0))
      writer.fixed(remaining)
      writer.fixed(granted)
    case .notFound: writer.fixed(UInt8(1))
    case .notLeader: writer.fixed(UInt8(2))
    }
  }

  fileprivate init(from reader: inout ByteReader) throws(ByteReaderError) {
    switch try reader.fixed(UInt8.self) {
    case 0: self = .time(remaining: try reader.fixed(), granted: try reader.fixed())
    case 1: self = .notFound
    case 2: self = .notLeader
    default: throw .invalid("unknown lease response type")
    }
  }
}

extension SnapshotOffer {
  fileprivate func encode(into writer: inout ByteWriter) {
    writer.fixed(term)
    writer.fixed(position.index)
    writer.fixed(position.term)
    writer.prefixed(membership)
    writer.fixed(name)
    writer.fixed(size)
  }

  fileprivate init(from reader: inout ByteReader) throws(ByteReaderError) {
    term = try reader.fixed()
    position = LogPosition(index: try reader.fixed(), term: try reader.fixed())
    membership = try reader.prefixed()
    name = try reader.fixed()
    size = try reader.fixed()
  }
}
