import HTTP
import NIOCore
import NIOPosix
import PKI
import Testing

@testable import LoadBalancer

@Suite("Several API servers behind one address")
struct LoadBalancerTests {
  @Test("A connection goes to the server with the fewest, and not to one that just refused")
  func choosing() {
    // Given
    var pool = ServerPool(count: 3)
    let now = NIODeadline.now()
    pool.connected(0)
    // When, then
    #expect(pool.choose(at: now, tried: []) == 1)
    pool.refused(1, at: now)
    #expect(pool.choose(at: now, tried: [1]) == 2)
    pool.connected(2)
    pool.connected(2)
    #expect(pool.choose(at: now, tried: []) == 0)
    #expect(pool.choose(at: now + .seconds(10), tried: []) == 1)
  }

  @Test("Where all refused, each is tried once more before a client is given up")
  func allRefused() {
    var pool = ServerPool(count: 2)
    let now = NIODeadline.now()
    for index in 0..<2 { pool.refused(index, at: now) }
    let first = pool.choose(at: now, tried: [])
    #expect(first != nil)
    #expect(pool.choose(at: now, tried: [0, 1]) == nil)
  }

  @Test("A request reaches a living server though another is gone")
  func carrying() async throws {
    // Given a server, and an address where none listens
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let server = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: nil) { request in
      .full(status: 200, headers: [:], body: Array(request.path.utf8))
    }
    let stopped = try await ServerBootstrap(group: group).bind(host: "127.0.0.1", port: 0).get()
    let gone = LoadBalancer.Server(host: "127.0.0.1", port: try #require(stopped.localAddress?.port))
    try await stopped.close()
    let living = LoadBalancer.Server(host: "127.0.0.1", port: server.port)
    let (_, socket) = try await LoadBalancer.start(
      host: "127.0.0.1", port: 0, servers: [gone, living], group: group)
    // When
    let client = WebClient(group: group, options: .init())
    for _ in 0..<4 {
      let response = try await client.send(
        WebClientRequest(
          host: "127.0.0.1", port: socket.localAddress?.port ?? 0, secure: false, path: "/hello",
          headers: ["connection": "close"]))
      // Then
      #expect(response.status == 200)
      #expect(try await response.body.collect(upTo: 100) == Array("/hello".utf8))
    }
    client.close()
    try await socket.close()
    await server.drain(deadline: .now() + .seconds(1))
    try await group.shutdownGracefully()
  }

  @Test
  func `without a ready server, one that responds is preferred, and a silent one loses its connections`() {
    var pool = ServerPool(count: 2)
    pool.connected(1)

    #expect([pool.probed(0, .silent), pool.probed(1, .silent)] == [false, false])
    #expect([pool.probed(0, .silent), pool.probed(1, .silent)] == [true, true])
    #expect([pool.probed(0, .silent), pool.probed(1, .notReady)] == [false, false])

    #expect(pool.choose(at: .now(), tried: []) == 1)
    #expect([pool.probed(0, .silent), pool.probed(1, .notReady)] == [true, false])
  }

  @Test func `a server that is added gets connections once it is ready`() {
    var pool = ServerPool(count: 1)
    pool.connected(0)

    pool.list([0, 1])

    #expect(pool.choose(at: .now(), tried: []) == 0)
    _ = pool.probed(1, .ready)
    #expect(pool.choose(at: .now(), tried: []) == 1)
  }

  @Test func `a server that is left out gets no connection, and is probed while it has one`() {
    var pool = ServerPool(count: 2)
    pool.connected(0)

    pool.list([1])

    #expect(pool.choose(at: .now(), tried: [1]) == nil && pool.inUse == [0, 1])
    #expect(pool.pinged(1, hasFailed: true) == false)
    pool.closed(0)
    #expect(pool.inUse == [1])
  }

  @Test func `a server whose pings fail loses its connections, unless no other is healthy`() {
    var pool = ServerPool(count: 2)
    pool.connected(1)

    #expect([pool.pinged(0, hasFailed: true), pool.probed(0, .ready)] == [true, false])
    #expect(pool.choose(at: .now(), tried: []) == 1)
    #expect([pool.pinged(1, hasFailed: true), pool.pinged(0, hasFailed: false)] == [false, false])
    #expect(pool.choose(at: .now(), tried: []) == 0)
  }

  @Test func `a server that stays ready without responding to pings is used again`() {
    var pool = ServerPool(count: 2)
    _ = pool.pinged(0, hasFailed: true)

    for _ in 0..<14 { _ = pool.probed(0, .ready) }
    #expect(!pool.isHealthy(0))
    _ = pool.probed(0, .ready)

    #expect(pool.isHealthy(0))
  }

  @Test
  func `a server that stops gets no new connection, and keeps those that it has unless it falls silent`() {
    var pool = ServerPool(count: 2)
    pool.connected(1)

    #expect((0..<3).map { _ in pool.probed(0, .stopping) } == [false, false, false])
    #expect(pool.choose(at: .now(), tried: []) == 1)
    #expect([pool.probed(0, .silent), pool.probed(0, .silent)] == [false, true])
  }

  @Test func `a drained connection is closed soon after a response, and never before it`() {
    func at(_ milliseconds: UInt64) -> NIODeadline { .uptimeNanoseconds(milliseconds * 1_000_000) }
    var activity = ConnectionActivity(openedAt: at(0))
    activity.received(bytes: 500, fromServer: true, at: at(900))
    #expect(activity.closingTime(drainingSince: at(1000)) == at(1600))

    // A request, and the server's window update.
    activity.received(bytes: 300, fromServer: false, at: at(1100))
    activity.received(bytes: 35, fromServer: true, at: at(1101))
    #expect(activity.closingTime(drainingSince: at(1000)) == nil)

    // The response, and the client's window update.
    activity.received(bytes: 900, fromServer: true, at: at(1200))
    activity.received(bytes: 35, fromServer: false, at: at(1201))
    #expect(activity.closingTime(drainingSince: at(1000)) == at(1231))
  }

  /// A port that accepts connections and sends nothing, as that of a stopped process does.
  private func frozenServer(_ group: any EventLoopGroup) async throws -> LoadBalancer.Server {
    let socket = try await ServerBootstrap(group: group).bind(host: "127.0.0.1", port: 0).get()
    return LoadBalancer.Server(host: "127.0.0.1", port: try #require(socket.localAddress?.port))
  }

  @Test(.timeLimit(.minutes(1)))
  func `a server that never completes a handshake is reported, and probing can be cancelled`() async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let frozen = try await frozenServer(group)
    let (balancer, _) = try await LoadBalancer.start(
      host: "127.0.0.1", port: 0, servers: [frozen], group: group)
    let (changes, sink) = AsyncStream.makeStream(of: Bool.self)

    let probing = Task { await balancer.probe { _, isReady in sink.yield(isReady) } }

    #expect(await changes.first { _ in true } == false)
    probing.cancel()
    await probing.value
    try await group.shutdownGracefully()
  }

  @Test(.timeLimit(.minutes(1)), arguments: [false, true])
  func `a connection without a handshake is closed at the timeout, or at the cap`(isCapped: Bool) async throws
  {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    var limits = LoadBalancer.Limits()
    limits.handshakeTimeout = isCapped ? .hours(1) : .milliseconds(100)
    if isCapped { limits.maxConnections = 1 }
    let (_, socket) = try await LoadBalancer.start(
      host: "127.0.0.1", port: 0, servers: [try await frozenServer(group)], group: group, limits: limits)
    let address = try #require(socket.localAddress)

    let first = try await ClientBootstrap(group: group).connect(to: address).get()
    _ = try await ClientBootstrap(group: group).connect(to: address).get()

    try await first.closeFuture.get()
    #expect(socket.isActive)
    try await group.shutdownGracefully()
  }
}
