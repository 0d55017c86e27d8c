import HTTP2
import NIOCore
import NIOEmbedded
import Synchronization

@testable import HTTP

extension FuzzTarget {
  /// One connection to the API server's HTTP/1.1 handler, with pipelining, upgrades and WebSockets. The first
  /// byte chooses the size of the reads.
  static let http1Server = FuzzTarget(name: "http1-server", maxBytes: 8192) { bytes in
    var script = Script(bytes)
    let cut = [1, 2, 7, 100][Int(script.byte() & 3)]
    let stream = script.all()
    let whole = try serve(stream, cut: .max)
    try checkEqual(try serve(stream, cut: cut), whole, "the requests depend on how the stream was cut")
  } seeds: {
    let host = " HTTP/1.1\r\nHost: a\r\n"
    let upgrade = host + "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: a2V5\r\n\r\n"
    let texts = [
      ("pipelined", "GET /a?b=\u{E9}\(host)\r\n\r\nHEAD http://a/stream\(host)\r\nGET /stream HTTP/1.0\n\n"),
      ("length", "POST /\(host)Expect: 100-continue\r\nContent-Length: 3 \r\n\r\nabcGET /\(host)\r\n"),
      ("chunked", "PUT /\(host)Transfer-Encoding: chunked\r\n\r\n2;a=b\r\n\n\n\r\n0\r\nA: b\r\nC:\r\n\r\n"),
      ("unread-body", "POST /early\(host)Content-Length: 2\r\n\r\nabGET /\(host)Connection: close\r\n\r\n"),
      ("refused-upgrade", "GET /\(upgrade)GET /next\(host)\r\n"),
      ("tunnel", "GET /tunnel\(upgrade)raw bytes"),
      ("connect", "CONNECT a:1\(host)\r\nGET /\(host)\r\n"),
      ("smuggled", "POST /\(host)Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"),
    ]
    let frames: [UInt8] = [0x89, 0x81, 1, 2, 3, 4, 5, 0x88, 0x80, 0, 0, 0, 0]
    return texts.map { ($0, [0] + Array($1.utf8)) } + [
      ("websocket", [1] + Array("GET /stream\(upgrade)".utf8) + frames)
    ]
  }
}

/// What the handlers of one connection have seen.
private final class Transcript: Sendable {
  let requests = Mutex<[String]>([])
  let running = Mutex(0)

  func respond(_ request: WebRequest) async -> WebResponse {
    running.withLock { $0 += 1 }
    defer { running.withLock { $0 -= 1 } }
    // After a refusal that omits 100 (Continue), the connection rightly depends on when the body arrives.
    if request.path == "/early", request.headers["expect"] == nil {
      return .full(status: 401, headers: [:], body: [0x21])
    }
    guard let body = try? await request.body.collect(upTo: 1 << 16) else {
      return .full(status: 400, headers: [:], body: [])
    }
    let text = "\(request.method) \(request.path) \(request.query ?? "") \(request.headers.fields) \(body)"
    requests.withLock { $0.append(text) }
    switch request.path {
    case "/stream":
      let stream = WebResponse.stream(status: 200, headers: [:]) { try await $0.write([0x21]) }
      return WebSocket(request)?.carry(stream, protocol: nil) { [.binary($0)] } ?? stream
    case "/tunnel" where request.headers["upgrade"] != nil:
      return .tunnel(status: 101, headers: ["connection": "Upgrade"]) { tunnel in
        self.running.withLock { $0 += 1 }
        defer { self.running.withLock { $0 -= 1 } }
        while let bytes = try await tunnel.read() { try await tunnel.write(bytes) }
      }
    default: return .full(status: 200, headers: [:], body: body)
    }
  }
}

/// Returns the complete requests that reached the handler. Its tasks run on the embedded event loop.
private func serve(_ stream: [UInt8], cut: Int) throws -> [String] {
  let transcript = Transcript()
  let channel = EmbeddedChannel()
  var limits = WebServer.Limits()
  limits.maxHeaderBytes = 2048
  let info = ServerConnectionInfo(
    deadlines: Deadlines(channel.eventLoop), executor: LoopTaskExecutor(channel.eventLoop),
    handler: { await transcript.respond($0) }, limits: limits,
    account: BufferAccount(BufferBudget(limits), channel: channel), slot: nil, secure: false,
    clientCertificates: [], remoteAddress: "")
  try channel.pipeline.syncOperations.addHandler(HTTP1ServerHandler(info))
  channel.connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: 1), promise: nil)
  channel.feed(stream, cut: cut)
  if let first = try channel.readOutbound(as: ByteBuffer.self), first.readableBytes > 0 {
    try check(first.readableBytesView.starts(with: "HTTP/1.1 ".utf8), "a response without a status line")
  }
  channel.close(promise: nil)
  channel.embeddedEventLoop.advanceTime(by: .minutes(2))
  try checkEqual(transcript.running.withLock { $0 }, 0, "handlers that outlive their connection")
  return transcript.requests.withLock { $0 }
}
