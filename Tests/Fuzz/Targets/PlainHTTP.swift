import NIOCore
import NIOEmbedded
import Synchronization

@testable import HTTP2

extension FuzzTarget {
  /// HTTP/1.1 on the gRPC port and on that of the metrics.
  static let plainHTTP = FuzzTarget(name: "plain-http", maxBytes: 16_384) { bytes in
    let whole = try requests(in: bytes, cut: .max)
    try check(whole.count <= 1, "\(whole.count) requests on one connection")
    try checkEqual(
      try requests(in: bytes, cut: 1 + bytes.count / 16), whole, "a request depends on how it was cut")
  } seeds: {
    [
      ("get", Array("GET /health?serializable=true HTTP/1.1\r\nHost: a:2379\r\nAccept: */*\r\n\r\n".utf8)),
      ("head", Array("HEAD /metrics HTTP/1.0\r\n\r\n".utf8)),
      ("body", Array("GET / HTTP/1.1\r\nContent-Length:  4 \r\nX-\u{E9}: 1\r\n\r\nbody".utf8)),
      ("post", Array("POST /version HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n".utf8)),
    ]
  }
}

private func requests(in bytes: [UInt8], cut: Int) throws -> [PlainRequest] {
  let seen = Mutex<[PlainRequest]>([])
  let responder: PlainHTTPResponder = { request, respond in
    seen.withLock { $0.append(request) }
    respond(PlainResponse(status: 200, text: "ok"))
  }
  let channel = EmbeddedChannel(handler: PlainHTTPHandler(responder: responder, slot: nil))
  channel.feed(bytes, cut: cut)
  _ = try channel.finish(acceptAlreadyClosed: true)
  return seen.withLock { $0 }
}

extension EmbeddedChannel {
  /// Delivers `bytes` in reads of `cut` bytes, and runs the event loop after each.
  func feed(_ bytes: [UInt8], cut: Int) {
    var rest = bytes[...]
    while !rest.isEmpty {
      pipeline.fireChannelRead(ByteBuffer(bytes: rest.prefix(cut)))
      pipeline.fireChannelReadComplete()
      embeddedEventLoop.run()
      rest = rest.dropFirst(cut)
    }
  }
}
