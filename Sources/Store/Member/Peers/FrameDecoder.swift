internal import Bytes
package import NIOCore

/// Splits a peer's byte stream into frames. A frame that is too long, fails its checksum or cannot be decoded
/// ends the connection, because nothing after it can be trusted.
package struct FrameDecoder {
  /// A frame whose header has been read.
  private struct Header {
    var type: UInt8
    var checksum: UInt32
    var bodyLength: Int
  }

  package var maximumLength = PeerFrame.maximumLength
  private var pending = ByteBuffer()
  private var header: Header?
  /// What has arrived of that frame's body.
  private var body: [UInt8] = []

  package init() {}

  /// Whether the start of a frame has arrived, and its end has not.
  var isWithinFrame: Bool { header != nil }

  package mutating func append(_ bytes: inout ByteBuffer) {
    if pending.readableBytes == 0 {
      pending = bytes
    } else {
      pending.discardReadBytes()
      pending.writeBuffer(&bytes)
    }
  }

  package mutating func next() throws(PeerFrameError) -> PeerFrame? {
    // The socket can reuse its buffer only if nobody else holds it.
    defer { if pending.readableBytes == 0 { pending = ByteBuffer() } }
    if header == nil { header = try readHeader() }
    guard let header else { return nil }
    body.reserveCapacity(header.bodyLength)
    let count = min(header.bodyLength - body.count, pending.readableBytes)
    pending.withUnsafeReadableBytes {
      body.append(contentsOf: UnsafeRawBufferPointer(rebasing: $0[..<count]))
    }
    pending.moveReaderIndex(forwardBy: count)
    guard body.count == header.bodyLength else { return nil }
    self.header = nil
    return try PeerFrame.decode(type: header.type, body: exchange(&body, with: []), checksum: header.checksum)
  }

  private mutating func readHeader() throws(PeerFrameError) -> Header? {
    let start = pending.readerIndex
    guard let length = pending.getInteger(at: start, endianness: .little, as: UInt32.self),
      let checksum = pending.getInteger(at: start + 4, endianness: .little, as: UInt32.self)
    else { return nil }
    guard length <= maximumLength else { throw .tooLong(length) }
    guard length > 0 else { throw .malformed(.truncated(needed: 1, available: 0)) }
    guard let type = pending.getInteger(at: start + PeerFrame.headerLength, as: UInt8.self) else {
      return nil
    }
    pending.moveReaderIndex(forwardBy: PeerFrame.headerLength + 1)
    return Header(type: type, checksum: checksum, bodyLength: Int(length) - 1)
  }
}
