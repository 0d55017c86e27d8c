import Glibc
import HTTP
import NIOCore
import NIOPosix
import TLS
import TestSupport
import Testing

/// Responds to the first request of a connection, and resets it at the second, as a rebooted machine does.
private final class ResettingHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private var hasResponded = false

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard hasResponded else {
      hasResponded = true
      return context.writeAndFlush(
        NIOAny(ByteBuffer(string: "HTTP/1.1 204 No Content\r\n\r\n")), promise: nil)
    }
    _ = (context.channel as? any SocketOptionProvider)?.setSoLinger(linger(l_onoff: 1, l_linger: 0))
    context.close(promise: nil)
  }
}

@Suite(.timeLimit(.minutes(2))) struct WebClientTests {
  private func serve(_ trust: Trust, streams: UInt32 = 100) async throws -> WebServer {
    var limits = WebServer.Limits()
    limits.maxConcurrentStreams = streams
    return try await WebServer.start(
      host: "127.0.0.1", port: 0, group: group, tls: trust.serverContext(), limits: limits,
      handler: handler(Seen()))
  }

  @Test func `watches beyond the stream limit get further connections, and block no request`() async throws {
    let trust = try Trust()
    let server = try await serve(trust, streams: 4)
    let client = WebClient(group: clientGroup, options: .init(tls: try trust.clientContext()))
    let watch = WebClientRequest(host: "127.0.0.1", port: server.port, path: "/watch")

    var watches: [WebClientResponse] = []
    for task in (0..<24).map({ _ in Task { try await client.send(watch) } }) {
      watches.append(try await task.value)
    }
    let response = try await client.send(WebClientRequest(host: "127.0.0.1", port: server.port, path: "/"))

    #expect(response.status == 200)
    #expect(server.connectionCount == 7)
    for watch in watches { #expect(try await watch.body.next() == Array("first\n".utf8)) }
    client.close()
    await server.drain(deadline: .now())
  }

  @Test(arguments: [false, true]) func `an idle connection expires, and one with a watch stays`(http2: Bool)
    async throws
  {
    let trust = try Trust()
    let server = try await serve(trust, streams: 1)
    var options = WebClient.Options(tls: try trust.clientContext(http2: http2))
    (options.idleTimeout, options.pingAfter) = (.milliseconds(50), .seconds(4))
    let client = WebClient(group: clientGroup, options: options)

    let watch = try await client.send(WebClientRequest(host: "127.0.0.1", port: server.port, path: "/watch"))
    let response = try await client.send(WebClientRequest(host: "127.0.0.1", port: server.port, path: "/"))
    _ = try await response.body.collect(upTo: 100)

    try await eventually { server.connectionCount < 2 }
    #expect(server.connectionCount == 1)
    watch.body.abandon()
    client.close()
    await server.drain(deadline: .now())
  }

  @Test func `a GET is repeated if a kept connection is reset, and a POST is not`() async throws {
    let server = try await ServerBootstrap(group: group)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(ResettingHandler())
        }
      }
      .bind(host: "127.0.0.1", port: 0).get()
    let port = try #require(server.localAddress?.port)
    let client = WebClient(group: clientGroup, options: .init())
    func status(of method: String) async throws -> Int {
      let response = try await client.send(
        WebClientRequest(method: method, host: "127.0.0.1", port: port, secure: false, path: "/"))
      _ = try await response.body.collect(upTo: 0)
      return response.status
    }

    for _ in 0..<2 { #expect(try await status(of: "GET") == 204) }
    await #expect(throws: WebError.disconnected) { try await status(of: "POST") }
    try await server.close()
  }
}
