/// Frames as a server writes them: whole and unmasked (RFC 6455 §5.2).
enum WebSocketFrame {
  static func of(_ message: WebSocket.Message) -> [UInt8] {
    switch message {
    case .text(let payload): frame(0x1, payload)
    case .binary(let payload): frame(0x2, payload)
    }
  }

  static func pong(_ payload: [UInt8]) -> [UInt8] { frame(0xA, payload) }

  /// With the code 1000, or 1011 (§7.4.1).
  static func closing(isWell: Bool) -> [UInt8] { frame(0x8, [0x03, isWell ? 0xE8 : 0xF3]) }

  private static func frame(_ opcode: UInt8, _ payload: [UInt8]) -> [UInt8] {
    let count = payload.count
    let (mark, width): (Int, Int) = count < 126 ? (count, 0) : count < 1 << 16 ? (126, 2) : (127, 8)
    let length = (0..<width).reversed().map { UInt8(truncatingIfNeeded: count >> (8 * $0)) }
    return [0x80 | opcode, UInt8(mark)] + length + payload
  }
}

/// Finds the control frames in what a client sends, and passes over all others.
///
/// Invariant: between calls it holds less than one frame's head and one control frame's payload.
struct WebSocketReader {
  enum Control: Equatable {
    case ping([UInt8])
    case close
  }

  private var unread: [UInt8] = []
  /// Bytes of a payload that are still to come.
  private var skipping: UInt64 = 0

  mutating func read(_ bytes: [UInt8]) throws(WebError) -> [Control] {
    var rest = (unread + bytes)[...]
    var found: [Control] = []
    while true {
      let skipped = Int(min(skipping, UInt64(rest.count)))
      rest = rest.dropFirst(skipped)
      skipping -= UInt64(skipped)
      guard let opcode = rest.first.map({ $0 & 0x0F }), let second = rest.dropFirst().first else { break }
      let (mark, isControl) = (second & 0x7F, opcode >= 0x8)
      guard second & 0x80 != 0, !isControl || mark < 126 else {
        throw .malformed("a WebSocket frame without a mask, or a control frame that is too long")
      }
      let width = mark < 126 ? 0 : mark == 126 ? 2 : 8
      let head = 2 + width + 4
      guard rest.count >= head + (isControl ? Int(mark) : 0) else { break }
      skipping =
        width == 0 ? UInt64(mark) : rest.dropFirst(2).prefix(width).reduce(0) { $0 << 8 | UInt64($1) }
      let mask = Array(rest.prefix(head).suffix(4))
      rest = rest.dropFirst(head)
      if opcode == 0x8 { found.append(.close) }
      if opcode == 0x9 { found.append(.ping(rest.prefix(Int(mark)).enumerated().map { $1 ^ mask[$0 % 4] })) }
    }
    unread = Array(rest)
    return found
  }
}
