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

/// Decodes the frames that a client sends. Payloads are passed on as they arrive, so a frame or a message may have
/// any size. NIOWebSocket's decoder would hold each frame whole.
///
/// Invariant: between calls it holds less than one frame's head and one control frame's payload.
struct WebSocketReader {
  enum Control: Equatable {
    case ping([UInt8])
    case close
  }

  private struct Head {
    let opcode: UInt8
    let isFinal: Bool
    /// Bytes of the payload that are still to come.
    var remaining: UInt64
    /// Rotated, so that its first byte applies to the next byte of the payload.
    var mask: [UInt8]
    let size: Int
  }

  private var unread: [UInt8] = []
  /// The data frame whose payload is arriving.
  private var current: Head?
  private var isInMessage = false
  private var isClosed = false

  /// Returns the control frames, and calls `onData` for the rest. Whatever follows a close frame is ignored.
  mutating func read(
    _ bytes: [UInt8], onData: (WebSocketConnection.Fragment) -> Void = { _ in }
  ) throws(WebError) -> [Control] {
    var rest = (unread.isEmpty ? bytes : unread + bytes)[...]
    var found: [Control] = []
    while !isClosed {
      if var head = current {
        let payload = Self.unmask(&rest, &head)
        let isLast = head.remaining == 0 && head.isFinal
        if isLast || !payload.isEmpty { onData(.init(bytes: payload, endsMessage: isLast)) }
        current = head.remaining == 0 ? nil : head
        if current != nil { break }
      }
      guard var head = try Self.head(of: rest) else { break }
      guard head.opcode >= 0x8 else {
        guard (head.opcode == 0) == isInMessage else { throw .malformed("WebSocket fragments out of order") }
        isInMessage = !head.isFinal
        current = head
        rest = rest.dropFirst(head.size)
        continue
      }
      guard rest.count >= head.size + Int(head.remaining) else { break }
      rest = rest.dropFirst(head.size)
      let payload = Self.unmask(&rest, &head)
      if head.opcode == 0x9 { found.append(.ping(payload)) }
      if head.opcode == 0x8 {
        found.append(.close)
        isClosed = true
      }
    }
    unread = isClosed ? [] : Array(rest)
    return found
  }

  /// Returns nil if more bytes are needed.
  private static func head(of bytes: ArraySlice<UInt8>) throws(WebError) -> Head? {
    guard let first = bytes.first, let second = bytes.dropFirst().first else { return nil }
    let (opcode, isFinal, mark) = (first & 0x0F, first & 0x80 != 0, second & 0x7F)
    guard second & 0x80 != 0 else { throw .malformed("a WebSocket frame without a mask") }
    guard first & 0x70 == 0, opcode & 0x7 <= 2 else { throw .malformed("an unknown kind of WebSocket frame") }
    guard opcode < 0x8 || (mark < 126 && isFinal) else {
      throw .malformed("a WebSocket control frame that is too long or fragmented")
    }
    let width = mark < 126 ? 0 : mark == 126 ? 2 : 8
    let size = 2 + width + 4
    guard bytes.count >= size else { return nil }
    let length =
      width == 0 ? UInt64(mark) : bytes.dropFirst(2).prefix(width).reduce(0) { $0 << 8 | UInt64($1) }
    return Head(
      opcode: opcode, isFinal: isFinal, remaining: length, mask: Array(bytes.prefix(size).suffix(4)),
      size: size)
  }

  /// Takes what has arrived of a frame's payload (§5.3).
  private static func unmask(_ rest: inout ArraySlice<UInt8>, _ head: inout Head) -> [UInt8] {
    let count = Int(min(head.remaining, UInt64(rest.count)))
    var payload = Array(rest.prefix(count))
    let mask = head.mask
    let wide = (mask + mask).withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) }
    payload.withUnsafeMutableBytes { bytes in
      var index = 0
      while index + 8 <= count {
        let word = bytes.loadUnaligned(fromByteOffset: index, as: UInt64.self)
        bytes.storeBytes(of: word ^ wide, toByteOffset: index, as: UInt64.self)
        index += 8
      }
      for index in index..<count { bytes[index] ^= mask[index % 4] }
    }
    rest = rest.dropFirst(count)
    head.remaining -= UInt64(count)
    head.mask = Array(mask[(count % 4)...] + mask[..<(count % 4)])
    return payload
  }
}
