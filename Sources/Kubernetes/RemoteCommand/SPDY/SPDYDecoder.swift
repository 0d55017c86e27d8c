package struct SPDYError: Error, Equatable, CustomStringConvertible {
  package let description: String
}

/// Decodes what a SPDY server sends. Data is passed on as it arrives, and header blocks are skipped without being
/// inflated, so no frame costs memory, whatever its size.
///
/// Invariant: between calls it holds fewer than 12 bytes.
package struct SPDYDecoder: Sendable {
  private enum State {
    case head
    case data(stream: UInt32, remaining: Int, isFinal: Bool)
    case skipping(remaining: Int)
  }

  private var state = State.head
  private var unread: [UInt8] = []

  package init() {}

  package mutating func decode(_ bytes: [UInt8]) throws(SPDYError) -> [SPDYFrame] {
    var rest = (unread.isEmpty ? bytes : unread + bytes)[...]
    var frames: [SPDYFrame] = []
    while try step(&rest, &frames) {}
    unread = Array(rest)
    assert(unread.count < FrameLayout.headBytes + 4)
    return frames
  }

  /// Returns false when more bytes are needed.
  private mutating func step(
    _ rest: inout ArraySlice<UInt8>, _ frames: inout [SPDYFrame]
  ) throws(SPDYError) -> Bool {
    switch state {
    case .head:
      return try readHead(&rest, &frames)
    case .data(let stream, let remaining, let isFinal):
      let bytes = Array(rest.prefix(remaining))
      let left = remaining - bytes.count
      rest = rest.dropFirst(bytes.count)
      if !bytes.isEmpty || (left == 0 && isFinal) {
        frames.append(.data(stream: stream, bytes: bytes, isFinal: left == 0 && isFinal))
      }
      state = left == 0 ? .head : .data(stream: stream, remaining: left, isFinal: isFinal)
      return left == 0
    case .skipping(let remaining):
      let left = max(0, remaining - rest.count)
      rest = rest.dropFirst(remaining)
      state = left == 0 ? .head : .skipping(remaining: left)
      return left == 0
    }
  }

  private mutating func readHead(
    _ rest: inout ArraySlice<UInt8>, _ frames: inout [SPDYFrame]
  ) throws(SPDYError) -> Bool {
    guard let first = Self.word(0, of: rest), let second = Self.word(1, of: rest) else { return false }
    let length = Int(second) & FrameLayout.maxPayloadBytes
    let isFinal = (second >> 24) & FrameLayout.finalFlag != 0
    if first <= FrameLayout.streamMask {
      guard first != 0 else { throw SPDYError(description: "SPDY data for stream 0") }
      state = .data(stream: first, remaining: length, isFinal: isFinal)
    } else {
      guard first >> 16 == FrameLayout.controlMark else {
        throw SPDYError(description: "a control frame that is not of SPDY version 3")
      }
      // Unknown types must be ignored (§2.2.1). Each known one begins with an ID.
      if let type = ControlType(rawValue: first & 0xFFFF) {
        guard length >= 4 else { throw SPDYError(description: "a SPDY control frame that is too short") }
        guard let id = Self.word(2, of: rest) else { return false }
        switch type {
        case .synReply: frames.append(.reply(stream: id & FrameLayout.streamMask, isFinal: isFinal))
        case .reset: frames.append(.reset(stream: id & FrameLayout.streamMask))
        case .ping: frames.append(.ping(id: id))
        case .goAway: frames.append(.goAway)
        case .synStream: break
        }
      }
      state = .skipping(remaining: length)
    }
    rest = rest.dropFirst(FrameLayout.headBytes)
    return true
  }

  private static func word(_ index: Int, of bytes: ArraySlice<UInt8>) -> UInt32? {
    let word = bytes.dropFirst(4 * index).prefix(4)
    return word.count == 4 ? word.reduce(0) { $0 << 8 | UInt32($1) } : nil
  }
}
