@testable import HTTP

extension FuzzTarget {
  /// The frames that a WebSocket's client sends. The first byte chooses the size of the reads.
  static let webSocket = FuzzTarget(name: "websocket", maxBytes: 4096) { bytes in
    var script = Script(bytes)
    let cut = [1, 2, 7, 100][Int(script.byte() & 3)]
    let stream = script.all()
    let whole = controlFrames(in: stream, cut: .max)
    try checkEqual(controlFrames(in: stream, cut: cut), whole, "the frames depend on how the stream was cut")
    for case .ping(let payload) in whole ?? [] {
      try check(payload.count <= 125, "a ping of \(payload.count) bytes")
      try checkEqual(WebSocketFrame.pong(payload), [0x8A, UInt8(payload.count)] + payload, "the pong")
    }
  } seeds: {
    [
      ("ping-and-close", [0, 0x89, 0x82, 1, 2, 3, 4, 5, 6, 0x88, 0x80, 0, 0, 0, 0]),
      ("text", [1, 0x81, 0xFE, 0, 2, 1, 2, 3, 4, 5, 6, 0x89, 0x80, 0, 0, 0, 0]),
      ("longest", [2, 0x82] + [UInt8](repeating: 0xFF, count: 20)),
      ("unmasked", [3, 0x81, 0x01, 0x41]),
    ]
  }
}

/// Returns nil if the stream is refused.
private func controlFrames(in stream: [UInt8], cut: Int) -> [WebSocketReader.Control]? {
  var reader = WebSocketReader()
  var frames: [WebSocketReader.Control] = []
  var rest = stream[...]
  while !rest.isEmpty {
    guard let found = try? reader.read(Array(rest.prefix(cut))) else { return nil }
    frames += found
    rest = rest.dropFirst(cut)
  }
  return frames
}
