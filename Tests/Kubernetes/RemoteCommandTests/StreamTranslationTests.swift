import HTTP
import NIOCore
import NIOPosix
import RemoteCommand
import Testing

private let loop = MultiThreadedEventLoopGroup.singleton.next()

/// A WebSocket client, a server that translates, and a SPDY server behind it.
private struct Chain {
  let servers: [WebServer]
  let response: WebClientResponse
  let tunnel: WebTunnel?
  private var unread: [UInt8] = []

  init(offering protocols: String, runtime session: @escaping @Sendable (WebTunnel) async throws -> Void)
    async throws
  {
    let client = WebClient(group: loop, options: .init())
    let runtime = try await WebServer.start(host: "127.0.0.1", port: 0, group: loop, tls: nil) { request in
      var headers: WebHeaders = ["connection": "Upgrade", "upgrade": "SPDY/3.1"]
      headers["x-stream-protocol-version"] = request.headers.all("x-stream-protocol-version").first {
        $0 == "v4.channel.k8s.io" || $0 == "portforward.k8s.io"
      }
      return .tunnel(status: 101, headers: headers, session)
    }
    let front = try await WebServer.start(host: "127.0.0.1", port: 0, group: loop, tls: nil) { request in
      let translation =
        StreamTranslation(command: request, options: StreamOptions(stdin: true, stdout: true))
        ?? StreamTranslation(portForward: request)
      var outbound = WebClientRequest(host: "127.0.0.1", port: runtime.port, secure: false, path: "/")
      translation?.rewrite(&outbound)
      guard let translation, let (response, tunnel) = try? await client.tunnel(outbound), let tunnel else {
        return .full(status: 400, headers: [:], body: [])
      }
      return await translation.response(server: tunnel, headers: response.headers)
    }
    servers = [front, runtime]
    let headers: WebHeaders = [
      "connection": "Upgrade", "upgrade": "websocket", "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
      "sec-websocket-protocol": protocols,
    ]
    (response, tunnel) = try await client.tunnel(
      WebClientRequest(host: "127.0.0.1", port: front.port, secure: false, path: "/", headers: headers))
  }

  /// Returns a binary frame whose mask is zero.
  static func frame(_ payload: [UInt8]) -> [UInt8] {
    let length = withUnsafeBytes(of: UInt64(payload.count).bigEndian) { Array($0) }
    return [0x82, 0xFF] + length + [0, 0, 0, 0] + payload
  }

  /// Returns the next message, or nil for the close frame.
  mutating func receive() async throws -> [UInt8]? {
    let head = try await take(2)
    let length = try await take(head[1] < 126 ? 0 : head[1] == 126 ? 2 : 8).reduce(0) { $0 << 8 | Int($1) }
    let payload = try await take(head[1] < 126 ? Int(head[1]) : length)
    return head[0] == 0x88 ? nil : payload
  }

  private mutating func take(_ count: Int) async throws -> [UInt8] {
    while unread.count < count { unread += try #require(try await tunnel?.read()) }
    defer { unread.removeFirst(count) }
    return Array(unread.prefix(count))
  }

  func stop() async {
    for server in servers { await server.drain(deadline: .now()) }
  }
}

private let accepted = [1, 3, 5].flatMap(SPDYServerFrame.reply)
private let exited = Array(#"{"status":"Failure","reason":"NonZeroExitCode"}"#.utf8)

@Suite(.timeLimit(.minutes(1))) struct StreamTranslationTests {
  @Test(
    "given `cat`, when more than all buffers hold is sent and stdin is closed, then all returns before the status"
  )
  func cat() async throws {
    var chain = try await Chain(offering: "v5.channel.k8s.io, v4.channel.k8s.io") { tunnel in
      try await tunnel.write(accepted)
      var decoder = SPDYDecoder()
      while let bytes = try await tunnel.read() {
        for case .data(3, let bytes, let isFinal) in try decoder.decode(bytes) {
          try await tunnel.write(SPDYEncoder.data(stream: 5, bytes, isFinal: isFinal))
          if isFinal { try await tunnel.write(SPDYEncoder.data(stream: 1, exited, isFinal: true)) }
        }
      }
    }
    #expect(chain.response.headers["sec-websocket-protocol"] == "v5.channel.k8s.io")
    #expect(try await chain.receive() == [1])

    var input: [UInt8] = []
    for index in 0..<100 { input += [UInt8](repeating: UInt8(index), count: 100_001) }
    let sending = Task { [tunnel = chain.tunnel, input] in
      try await tunnel?.write(Chain.frame([0] + input) + Chain.frame([255, 0]))
    }
    var output: [UInt8] = []
    var message = try await chain.receive()
    while let data = message, data.first == 1 {
      output += data.dropFirst()
      message = try await chain.receive()
    }
    try await sending.value

    let isIntact = output.withUnsafeBytes { ByteBuffer(bytes: $0) } == ByteBuffer(bytes: input)
    #expect(isIntact)
    #expect(message == [3] + exited)
    #expect(try await chain.receive() == nil)
    await chain.stop()
  }

  @Test("given a running command, when the runtime goes away, then the client gets a failure and not silence")
  func runtimeLost() async throws {
    var chain = try await Chain(offering: "v5.channel.k8s.io") { try await $0.write(accepted) }
    #expect(try await chain.receive() == [1])
    let status = try #require(try await chain.receive())
    #expect(status.first == 3 && String(decoding: status, as: UTF8.self).contains("InternalError"))
    await chain.stop()
  }

  @Test("given an open session, when the client goes away, then the runtime's connection is closed")
  func clientLost() async throws {
    let (ends, end) = AsyncStream.makeStream(of: Bool.self)
    let chain = try await Chain(offering: "v5.channel.k8s.io") { tunnel in
      try await tunnel.write(accepted)
      while try await tunnel.read() != nil {}
      end.yield(true)
    }
    await chain.tunnel?.close()
    #expect(await ends.first { $0 } == true)
    await chain.stop()
  }

  @Test("given a port forwarding tunnel, when messages are sent, then the runtime gets their bytes alone")
  func tunnel() async throws {
    var chain = try await Chain(offering: "SPDY/3.1+portforward.k8s.io") { tunnel in
      var bytes: [UInt8] = []
      while bytes.count < 3, let more = try await tunnel.read() { bytes += more }
      try await tunnel.write(bytes.reversed())
    }
    #expect(chain.response.headers["sec-websocket-protocol"] == "SPDY/3.1+portforward.k8s.io")
    try await chain.tunnel?.write(Chain.frame([1, 2]) + Chain.frame([3]))
    #expect(try await chain.receive() == [3, 2, 1])
    #expect(try await chain.receive() == nil)
    await chain.stop()
  }

  @Test(
    "given a protocol that needs no translation, or that the runtime lacks, when it is offered, then none begins",
    arguments: [("v4.channel.k8s.io", 400), ("SPDY/3.1+v9.portforward.k8s.io", 502)])
  func otherProtocols(offer: String, status: Int) async throws {
    let chain = try await Chain(offering: offer) { _ in }
    #expect(chain.response.status == status)
    await chain.stop()
  }
}
