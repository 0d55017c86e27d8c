import ClusterDNS

extension FuzzTarget {
  /// A message as a pod or an upstream server sends it.
  static let dns = FuzzTarget(name: "dns", maxBytes: 4096) { bytes in
    guard let message = try? DNSMessage(decoding: bytes) else { return }
    let encoded = message.encoded()
    // Names that were compressed can outgrow a message, which is then cut.
    guard encoded.count < 60_000 else { return }
    try checkEqual(try DNSMessage(decoding: encoded), message, "a message that was written and read again")
  } seeds: {
    let question = [3] + Array("web".utf8) + [5] + Array("local".utf8) + [0, 0, 1, 0, 1]
    let address: [UInt8] = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 30, 0, 4, 10, 0, 0, 1]
    let edns: [UInt8] = [0, 0, 41, 4, 0xd0, 0, 0, 0, 0, 0, 0]
    return [
      ("query", [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 1] + question + edns),
      ("response", [0, 1, 0x81, 0x80, 0, 1, 0, 1, 0, 0, 0, 0] + question + address),
      ("pointer-loop", [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0xc0, 12, 0, 1, 0, 1]),
    ]
  }
}
