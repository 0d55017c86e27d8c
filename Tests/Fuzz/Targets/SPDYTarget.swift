import RemoteCommand

extension FuzzTarget {
  /// The output of `exec`, whole and cut at the place that the first byte names.
  static let spdy = FuzzTarget(name: "spdy", maxBytes: 2048) { input in
    var script = Script(input)
    let (cut, bytes) = (Int(script.byte()), script.all())
    func payloads(_ pieces: [ArraySlice<UInt8>]) -> [UInt32: [UInt8]]? {
      var (decoder, payloads) = (SPDYDecoder(), [UInt32: [UInt8]]())
      for piece in pieces {
        guard let frames = try? decoder.decode(Array(piece)) else { return nil }
        for case .data(let stream, let bytes, _) in frames where !bytes.isEmpty {
          payloads[stream, default: []] += bytes
        }
      }
      return payloads
    }
    try checkEqual(payloads([bytes.prefix(cut), bytes.dropFirst(cut)]), payloads([bytes[...]]), "cut frames")
  } seeds: {
    let reply: [UInt8] = [0x80, 3, 0, 2, 0, 0, 0, 6, 0, 0, 0, 1, 0, 0]
    let data = SPDYEncoder.data(stream: 1, Array("hello".utf8), isFinal: true)
    return [("session", [17] + reply + SPDYEncoder.ping(id: 2) + data)]
  }
}
