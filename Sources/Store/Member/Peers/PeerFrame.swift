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
    // A follower sends one of these for each of its clients' writes, so it takes no array for its fields.
    if case .forward(let term, let id, let command) = self {
      return Self.writeFrame(length: 17 + command.count, to: &buffer) { writer in
        writer.byte(4)
        writer.fixed(term)
        writer.fixed(id)
        command.withUnsafeBytes { writer.raw($0) }
      }
    }
    write(to: &buffer, payload: CollectionOfOne(payload))
  }

  /// Writes the frame of a consensus message that is the concatenation of `parts`.
  static func writeConsensus(_ parts: [SharedBytes], to buffer: inout ByteBuffer) {
    consensus([]).write(to: &buffer, payload: parts)
  }

  private func write(to buffer: inout ByteBuffer, payload: some Collection<SharedBytes>) {
    var fields = ByteWriter(capacity: 64)
    encodeFields(into: &fields)
    Self.writeFrame(length: payload.reduce(fields.count) { $0 + $1.count }, to: &buffer) { writer in
      writer.raw(fields.bytes)
      for part in payload { part.withUnsafeBytes { writer.raw($0) } }
    }
  }

  /// Writes a frame whose type and body are the `length` bytes of `fill`.
  @inline(__always)
  private static func writeFrame(length: Int, to buffer: inout ByteBuffer, _ fill: (inout WireWriter) -> Void)
  {
    buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: headerLength + length) { frame in
      let body = UnsafeMutableRawBufferPointer(rebasing: frame[headerLength..<headerLength + length])
      WireWriter.fill(body, fill)
      WireWriter.fill(UnsafeMutableRawBufferPointer(rebasing: frame[..<headerLength])) {
        $0.fixed(UInt32(length))
        $0.fixed(CRC32C.sum(UnsafeRawBufferPointer(body)))
      }
      return headerLength + length
    }
  }

  /// The bytes that follow the fields to the end of the frame.
  private var payload: SharedBytes {
    switch self {
    case .consensus(let bytes), .snapshotChunk(_, let bytes): SharedBytes(bytes)
    case .report(let report): SharedBytes(report.encoded)
    default: []
    }
  }

  private func encodeFields(into writer: inout ByteWriter) {
    switch self {
    case .hello(let hello):
      writer.fixed(UInt8(1))
      hello.encode(into: &writer)
    case .welcome(let welcome):
      writer.fixed(UInt8(2))
      welcome.encode(into: &writer)
    case .consensus: writer.fixed(UInt8(3))
    case .forward: preconditionFailure("a forward is written in one piece")
    case .forwardRefused(let id, let isOverload):
      writer.fixed(UInt8(5))
      writer.fixed(id)
      writer.flag(isOverload)
    case .leaseQuery(let id, let lease, let renews):
      writer.fixed(UInt8(6))
      writer.fixed(id)
      writer.fixed(lease)
      writer.flag(renews)
    case .leaseResponse(let id, let response):
      writer.fixed(UInt8(7))
      writer.fixed(id)
      response.encode(into: &writer)
    case .snapshotOffer(let offer):
      writer.fixed(UInt8(8))
      offer.encode(into: &writer)
    case .snapshotResume(let offset):
      writer.fixed(UInt8(9))
      writer.fixed(offset)
    case .snapshotChunk(let offset, _):
      writer.fixed(UInt8(10))
      writer.fixed(offset)
    case .snapshotDone: writer.fixed(UInt8(11))
    case .snapshotAccepted: writer.fixed(UInt8(12))
    case .welcomeVersion4(let welcome):
      writer.fixed(UInt8(13))
      welcome.encode(into: &writer)
    case .announce(let announcement):
      writer.fixed(UInt8(14))
      announcement.encode(into: &writer)
    case .report: writer.fixed(UInt8(15))
    case .ping(let time):
      writer.fixed(UInt8(16))
      writer.fixed(time)
    case .pong(let time):
      writer.fixed(UInt8(17))
      writer.fixed(time)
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
