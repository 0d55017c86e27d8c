import HTTP
import NIOCore
import NIOPosix
import Synchronization
import TLS
import TestSupport
import Testing

/// What was written before a connection closes must arrive.
@Suite(.timeLimit(.minutes(2))) struct ClosingTests {
  /// More than the kernel buffers for a connection.
  private static let large = [UInt8](repeating: 65, count: 12 << 20)

  private func serve(_ trust: Trust?, _ respond: @escaping WebServer.Handler) async throws -> WebServer {
    try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: try trust?.serverContext()) {
      $0.trustConnection()
      return await respond($0)
    }
  }

  private func client(_ trust: Trust, http2: Bool = false) throws -> WebClient {
    WebClient(group: clientGroup, options: .init(tls: try trust.clientContext(http2: http2)))
  }

  private func upgrade(_ server: WebServer) -> WebClientRequest {
    WebClientRequest(
      host: "127.0.0.1", port: server.port, path: "/", headers: ["connection": "Upgrade", "upgrade": "x"])
  }

  @Test(arguments: [false, true])
  func `a slow reader gets the whole response before Connection: close`(isStream: Bool) async throws {
    let trust = try Trust()
    let server = try await serve(trust) { _ in
      isStream
        ? .stream(status: 200, headers: [:]) { try await $0.write(Self.large) }
        : .full(status: 200, headers: [:], body: Self.large)
    }

    let response = try await client(trust).send(
      WebClientRequest(host: "127.0.0.1", port: server.port, path: "/", headers: ["connection": "close"]))
    try await Task.sleep(for: .milliseconds(200))

    #expect(try await response.body.collect(upTo: .max).count == Self.large.count)
    try await eventually { server.connectionCount == 0 }
    await server.drain(deadline: .now())
  }

  @Test(arguments: [false, true])
  func `a slow reader gets the whole response of a server that shuts down`(http2: Bool) async throws {
    let trust = try Trust()
    let server = try await serve(trust) { _ in .full(status: 200, headers: [:], body: Self.large) }
    let client = try client(trust, http2: http2)
    let response = try await client.send(WebClientRequest(host: "127.0.0.1", port: server.port, path: "/"))

    async let drained: Void = server.drain(deadline: .now() + .seconds(100))
    try await Task.sleep(for: .seconds(1))

    #expect(try await response.body.collect(upTo: .max).count == Self.large.count)
    await drained
  }

  @Test func `a client that sends a large body before it reads gets an early refusal`() async throws {
    let server = try await serve(nil) { _ in .full(status: 401, headers: [:], body: Array("no".utf8)) }
    let head = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: \(Self.large.count)\r\n\r\n"

    let (isSent, response) = await blocking {
      let socket = RawSocket(server.port)
      return (socket.send(Array(head.utf8) + Self.large), socket.receiveAll())
    }

    #expect(isSent && response.isClean)
    #expect(text(response.bytes).hasPrefix("HTTP/1.1 401"))
    #expect(text(response.bytes).hasSuffix("Connection: close\r\n\r\nno"))
    await server.drain(deadline: .now())
  }

  @Test func `a connection goes on after a refused upgrade, and tells HTTP/1.0 that it does`() async throws {
    let server = try await serve(nil, handler(Seen()))
    let requests =
      "GET /1 HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n"
      + "GET /2 HTTP/1.0\r\nConnection: keep-alive\r\n\r\nGET /3 HTTP/1.0\r\n\r\n"

    let responses = await talk(server.port, Array(requests.utf8))

    #expect(responses.contains("\r\n\r\nGET /1"))
    #expect(responses.contains("Connection: keep-alive\r\n\r\nGET /2"))
    #expect(responses.contains("Connection: close\r\n\r\nGET /3"))
    await server.drain(deadline: .now())
  }

  @Test(arguments: [false, true])
  func `the end of a relayed tunnel reaches the other side behind all data`(isUpload: Bool) async throws {
    let trust = try Trust()
    let received = Mutex<Int?>(nil)
    let carry: @Sendable (WebTunnel, _ sends: Bool) async throws -> Void = { tunnel, sends in
      if sends {
        try await tunnel.write(Self.large)
        return await tunnel.close()
      }
      try await Task.sleep(for: .milliseconds(200))
      let count = try await tunnel.reader.collect(upTo: .max).count
      received.withLock { $0 = count }
    }
    let backend = try await serve(trust) { _ in
      .tunnel(status: 101, headers: [:]) { try await carry($0, !isUpload) }
    }
    let client = try client(trust)
    let relay = try await serve(trust) { _ in
      guard let other = try? await client.tunnel(upgrade(backend)).tunnel else {
        return .full(status: 502, headers: [:], body: [])
      }
      return .tunnel(status: 101, headers: [:]) { await $0.join(other) }
    }

    try await carry(try #require(try await client.tunnel(upgrade(relay)).tunnel), isUpload)

    try await eventually { received.withLock { $0 } != nil }
    #expect(received.withLock { $0 } == Self.large.count)
    try await eventually { relay.connectionCount + backend.connectionCount == 0 }
    await relay.drain(deadline: .now())
    await backend.drain(deadline: .now())
  }

  @Test func `a client that closes when idle lets its streams go on`() async throws {
    let trust = try Trust()
    let server = try await serve(trust) { _ in .full(status: 200, headers: [:], body: Self.large) }
    let client = try client(trust, http2: true)
    let response = try await client.send(WebClientRequest(host: "127.0.0.1", port: server.port, path: "/"))

    client.closeWhenIdle()

    #expect(try await response.body.collect(upTo: .max).count == Self.large.count)
    try await eventually { server.connectionCount == 0 }
    await server.drain(deadline: .now())
  }

  @Test func `a request ends at its timeout or when cancelled, also during the handshake`() async throws {
    let frozen = try await ServerBootstrap(group: group).bind(host: "127.0.0.1", port: 0).get()
    var options = WebClient.Options(tls: try Trust().clientContext())
    options.connectTimeout = .hours(1)
    let client = WebClient(group: clientGroup, options: options)
    var request = WebClientRequest(
      host: "127.0.0.1", port: try #require(frozen.localAddress?.port), path: "/")

    let cancelled = Task { [request] in try await client.send(request) }
    request.timeout = .milliseconds(50)

    await #expect(throws: WebError.timeout) { try await client.send(request) }
    await #expect(throws: WebError.timeout) { try await client.tunnel(request) }
    cancelled.cancel()
    await #expect(throws: CancellationError.self) { try await cancelled.value }
    try await frozen.close()
  }
}
