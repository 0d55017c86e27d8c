import HTTP
import NIOCore
import Synchronization
import TLS
import TestSupport
import Testing

/// What a client can make the server wait for and buffer.
@Suite(.timeLimit(.minutes(2))) struct LimitsTests {
  private static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
  /// SETTINGS with an initial window of zero, so that no response body can be sent.
  private static let closedWindow = frame(4, flags: 0, stream: 0, [0, 4, 0, 0, 0, 0])

  private static func frame(_ type: UInt8, flags: UInt8, stream: UInt8, _ payload: [UInt8]) -> [UInt8] {
    [0, UInt8(payload.count >> 8), UInt8(payload.count & 0xFF), type, flags, 0, 0, 0, stream] + payload
  }

  private static func get(_ path: String, stream: UInt8, ends: Bool = true) -> [UInt8] {
    frame(1, flags: ends ? 5 : 4, stream: stream, [0x82, 0x86, 4, UInt8(path.utf8.count)] + path.utf8)
  }

  private func serve(
    _ trust: Trust? = nil, isTrusting: Bool = false, _ configure: (inout WebServer.Limits) -> Void
  ) async throws -> WebServer {
    var limits = WebServer.Limits()
    configure(&limits)
    let respond = handler(Seen())
    return try await WebServer.start(
      host: "127.0.0.1", port: 0, group: group, tls: try trust?.serverContext(), limits: limits
    ) {
      if isTrusting { $0.trustConnection() }
      return await respond($0)
    }
  }

  @Test(
    arguments: [
      ([], []),
      (Array("GET / HTTP/1.1\r\nHost: a\r\nX: ".utf8), Array("a".utf8)),
      ([], Array("\r\n".utf8)),
      (Array("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9000\r\n\r\n".utf8), Array("a".utf8)),
      (preface, []),
      (preface + closedWindow, frame(6, flags: 0, stream: 0, [UInt8](repeating: 0, count: 8))),
      (preface + closedWindow + get("/", stream: 1), []),
    ] as [([UInt8], [UInt8])])
  func `a connection that sends nothing useful is closed`(start: [UInt8], filler: [UInt8]) async throws {
    let server = try await serve {
      ($0.handshakeTimeout, $0.headerTimeout, $0.idleTimeout) = (
        .milliseconds(200), .milliseconds(200), .milliseconds(200)
      )
    }
    let socket = RawSocket(server.port)

    socket.send(start)

    try await eventually { !socket.send(filler) || socket.isClosed }
    await server.drain(deadline: .now())
  }

  @Test func `a stream whose request goes on behind its response is reset later`() async throws {
    let server = try await serve { $0.handshakeTimeout = .seconds(1) }
    let reset = Self.frame(3, flags: 0, stream: 1, [0, 0, 0, 0])

    let frames = await blocking {
      let socket = RawSocket(server.port)
      socket.send(
        Self.preface + Self.frame(4, flags: 0, stream: 0, []) + Self.get("/", stream: 1, ends: false))
      return socket.receiveAll { $0.suffix(reset.count).elementsEqual(reset) }.bytes
    }

    #expect(frames.suffix(reset.count).elementsEqual(reset))
    #expect(text(frames).contains("GET / - http2"))
    await server.drain(deadline: .now())
  }

  @Test func `at the cap, silent connections make room and busy ones stay`() async throws {
    let server = try await serve { ($0.maxConnections, $0.headerTimeout) = (4, .hours(1)) }
    let watch = RawSocket(server.port)
    watch.send(Array("GET /watch HTTP/1.1\r\nHost: a\r\n\r\n".utf8))
    _ = await blocking { watch.receiveAll { text($0).contains("first") } }

    let silent = (0..<20).map { _ in RawSocket(server.port) }

    try await eventually { silent.count(where: \.isClosed) >= 17 }
    #expect(await talk(server.port, Array("GET /new HTTP/1.0\r\n\r\n".utf8)).contains("GET /new"))
    #expect(!watch.isClosed)
    await server.drain(deadline: .now())
  }

  @Test func `an untrusted connection that does not take its responses is closed`() async throws {
    let server = try await serve { $0.idleTimeout = .hours(1) }
    let socket = RawSocket(server.port)

    socket.send(Self.preface + Self.closedWindow + (0..<9).flatMap { Self.get("/big", stream: 2 * $0 + 1) })

    try await eventually { socket.isClosed }
    await server.drain(deadline: .now())
  }

  @Test(arguments: [false, true])
  func `untrusted connections share a budget for incomplete heads`(http2: Bool) async throws {
    let server = try await serve { ($0.untrustedBytes.total, $0.headerTimeout) = (300_000, .hours(1)) }
    let filler = [UInt8](repeating: 97, count: 16_000)
    let continuations = (0..<6).flatMap { Self.frame($0 == 0 ? 1 : 9, flags: 0, stream: 1, filler) }
    let head =
      http2
      ? Self.preface + Self.closedWindow + continuations
      : Array("GET /".utf8) + repeatElement(filler, count: 6).joined()

    let sockets = (0..<10).map { _ in RawSocket(server.port) }
    await blocking { for socket in sockets { socket.send(head) } }

    try await eventually { sockets.count(where: \.isClosed) >= 7 }
    #expect(sockets.contains { !$0.isClosed })
    #expect(await talk(server.port, Array("GET /new HTTP/1.0\r\n\r\n".utf8)).contains("GET /new"))
    await server.drain(deadline: .now())
  }

  @Test(arguments: [false, true])
  func `a trusted backlog turns large responses into 429 until it is read`(isTotal: Bool) async throws {
    let trust = try Trust()
    let server = try await serve(trust, isTrusting: true) {
      if isTotal { $0.trustedBytes.total = 100_000 } else { $0.trustedBytes.perConnection = 100_000 }
    }
    let client = WebClient(group: clientGroup, options: .init(tls: try trust.clientContext()))
    func get(_ path: String) async throws -> WebClientResponse {
      try await client.send(WebClientRequest(host: "127.0.0.1", port: server.port, path: path))
    }

    let unread = try await get("/beyond-window")

    let refused = try await get("/big")
    #expect(refused.status == 429 && refused.headers["retry-after"] == "1")
    #expect(try await get("/small").status == 200)
    #expect(try await unread.body.collect(upTo: .max).count == 2 << 20)
    #expect(try await get("/big").status == 200)
    client.close()
    await server.drain(deadline: .now())
  }
}
