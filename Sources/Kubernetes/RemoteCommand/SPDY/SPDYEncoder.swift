/// Encodes the frames of a SPDY client. The bytes that ``open(headers:)`` returns must be sent in order.
///
/// A connection's header blocks form one zlib stream (§2.6.10.1). A session has five short ones, so they are written
/// as stored blocks (RFC 1951 §3.2.4), which spares each connection a compressor of 256 KiB.
package struct SPDYEncoder: Sendable {
  /// RFC 1950 §2.2: deflate with a preset dictionary, and the Adler-32 checksum of SPDY/3's dictionary.
  private static let zlibHeader: [UInt8] = [0x78, 0x20, 0xE3, 0xC6, 0xA7, 0xC2]

  private var nextStream: UInt32 = 1

  package init() {}

  /// Returns a new stream's ID and its SYN_STREAM frame. Header names must be in lower case.
  package mutating func open(headers: [(name: String, value: String)]) -> (stream: UInt32, bytes: [UInt8]) {
    var block = Self.bytes(UInt32(headers.count))
    for text in headers.flatMap({ [$0.name, $0.value] }) {
      block += Self.bytes(UInt32(text.utf8.count))
      block += text.utf8
    }
    let stream = nextStream
    nextStream += 2
    // No associated stream, the highest priority, and no credential slot.
    var payload = Self.bytes(stream) + [UInt8](repeating: 0, count: 6)
    if stream == 1 { payload += Self.zlibHeader }
    payload += Self.stored(block)
    // An empty block is a sync flush: it makes the receiver's inflater hand out what came before.
    payload += Self.stored([])
    return (stream, Self.control(.synStream, payload))
  }

  /// `isFinal` closes the client's half of the stream.
  package static func data(stream: UInt32, _ payload: [UInt8], isFinal: Bool = false) -> [UInt8] {
    frame(stream, flags: isFinal ? FrameLayout.finalFlag : 0, payload)
  }

  /// A client's own pings have odd IDs, and it echoes those with even IDs (§2.6.5).
  package static func ping(id: UInt32) -> [UInt8] { control(.ping, bytes(id)) }

  private static func control(_ type: ControlType, _ payload: [UInt8]) -> [UInt8] {
    frame(FrameLayout.controlMark << 16 | type.rawValue, flags: 0, payload)
  }

  private static func frame(_ first: UInt32, flags: UInt32, _ payload: [UInt8]) -> [UInt8] {
    precondition(payload.count <= FrameLayout.maxPayloadBytes, "a SPDY frame's length has 24 bits")
    return bytes(first) + bytes(flags << 24 | UInt32(payload.count)) + payload
  }

  private static func stored(_ block: [UInt8]) -> [UInt8] {
    precondition(block.count <= 0xFFFF, "a stored block's length has 16 bits")
    let (low, high) = (UInt8(block.count & 0xFF), UInt8(block.count >> 8))
    return [0, low, high, ~low, ~high] + block
  }

  private static func bytes(_ word: UInt32) -> [UInt8] { withUnsafeBytes(of: word.bigEndian) { Array($0) } }
}
