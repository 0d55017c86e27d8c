import HTTP

extension FuzzTarget {
  /// zlib reads back whatever `GzipStream` was given, in whatever pieces. Each step of the input adds one piece: some
  /// bytes of its own, and then a length and a distance of earlier text to repeat, so that a short input can fill
  /// the window.
  static let gzipWriter = FuzzTarget(name: "gzip-writer", maxBytes: 2048) { bytes in
    var script = Script(bytes)
    let stream = GzipStream()
    var text: [UInt8] = []
    var packed: [UInt8] = []
    while !script.isAtEnd, text.count < 200_000 {
      let start = text.count
      text += script.piece()
      let length = Int(script.number(UInt16.self))
      let distance = Int(script.number(UInt16.self)) + 1
      if distance <= text.count {
        for _ in 0..<length { text.append(text[text.count - distance]) }
      }
      packed += stream.add(Array(text[start...])) ?? []
    }
    packed += stream.add([], finishing: true) ?? []
    try check(Gzip.expand(packed, upTo: text.count) == text, "a text that comes back as another")
  } seeds: {
    let alphabet: [UInt8] = [255] + Array(UInt8(0)..<UInt8(255))
    let beyondTheWindow: [UInt8] = alphabet + [0x00, 0x81, 254, 0, 1, 7, 0x00, 0x02, 0xFF, 0x7F]
    return [("short", [3, 1, 2, 3, 20, 0, 2, 0]), ("beyond-the-window", beyondTheWindow)]
  }
}
