import FailureDetection
import HTTP
import Logging
import NIOCore
import NIOPosix
import PKI
import Synchronization
import TLS
import TestSupport
import Testing

@testable import LoadBalancer

extension ServerPool {
  /// Probes once a second from `start` on, and returns the verdict after each.
  fileprivate mutating func verdicts(_ server: Int, _ probes: Health..., from start: Int64 = 10)
    -> [PeerVerdict]
  {
    zip(probes, start...).map { health, second in
      probed(server, health)
      return judge(server, at: .uptimeNanoseconds(0) + .seconds(second))
    }
  }

  fileprivate mutating func verdict(_ server: Int, pings: PeerVerdict) -> PeerVerdict {
    pinged(server, pings)
    return judge(server, at: .uptimeNanoseconds(0) + .seconds(10))
  }
}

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

    _ = pool.verdicts(1, .silent, .silent)
    #expect(pool.verdicts(0, .silent, .silent) == [.use, .use])
    #expect(pool.verdicts(1, .notReady, .notReady) == [.use, .use])

    #expect(pool.choose(at: .now(), tried: []) == 1)
    #expect(pool.verdicts(0, .silent) == [.cut])
  }

  @Test func `a server whose probes time out keeps its connections while it sends data`() {
    var pool = ServerPool(count: 2)

    pool.progressed(0, at: .uptimeNanoseconds(0) + .seconds(11))

    #expect(pool.verdicts(0, .silent, .silent, .silent, .silent) == [.use, .avoid, .avoid, .cut])
  }

  @Test func `a server that is not ready drains, and is cut when that makes no progress`() {
    var pool = ServerPool(count: 2)
    #expect(pool.verdicts(0, .silent, .notReady, .notReady, .notReady) == [.use, .avoid, .drain, .drain])

    pool.progressed(0, at: .uptimeNanoseconds(0) + .seconds(13))

    #expect(pool.verdicts(0, .notReady, .notReady, .ready, from: 17) == [.drain, .cut, .use])
  }

  @Test func `a server keeps its connections longer if the other has just failed its probes too`() {
    var pool = ServerPool(count: 2)
    _ = pool.verdicts(1, .notReady, .notReady, .ready)

    let verdicts = (0..<8).flatMap { _ in pool.verdicts(0, .notReady) }

    #expect(verdicts.firstIndex(of: .drain) == 7)
  }

  @Test func `a server whose probes keep timing out drains, and is not cut before the reset timeout`() {
    var pool = ServerPool(count: 2)
    pool.restartPings(cut: .seconds(60))
    _ = pool.verdicts(0, .ready)

    let verdicts = (11..<70).flatMap { pool.verdicts(0, .silent, from: $0) }

    #expect(verdicts.firstIndex(of: .drain) == 7 && verdicts.last == .drain)
    #expect(pool.verdicts(0, .silent, from: 70) == [.cut])
  }

  @Test func `a server that is added gets connections once it is ready`() {
    var pool = ServerPool(count: 1)
    pool.connected(0)

    pool.list([0, 1])

    #expect(pool.choose(at: .now(), tried: []) == 0)
    pool.probed(1, .ready)
    #expect(pool.choose(at: .now(), tried: []) == 1)
  }

  @Test func `a server that is left out gets no connection, and is probed while it has one`() {
    var pool = ServerPool(count: 2)
    pool.connected(0)

    pool.list([1])

    #expect(pool.choose(at: .now(), tried: [1]) == nil && pool.inUse == [0, 1])
    #expect(pool.verdict(1, pings: .cut) == .use)
    pool.closed(0)
    #expect(pool.inUse == [1])
  }

  @Test func `a server whose pings fail loses its connections, unless no other is healthy`() {
    var pool = ServerPool(count: 2)
    pool.connected(1)

    #expect([PeerVerdict.avoid, .drain, .cut].map { pool.verdict(0, pings: $0) } == [.avoid, .drain, .cut])
    #expect(pool.choose(at: .now(), tried: []) == 1)
    #expect([pool.verdict(1, pings: .cut), pool.verdict(0, pings: .use)] == [.use, .use])
    #expect(pool.choose(at: .now(), tried: []) == 0)
  }

  @Test func `a server that stays ready without responding to pings is used again`() {
    var pool = ServerPool(count: 2)
    pool.pinged(0, .avoid)

    for _ in 0..<14 {
      pool.probed(0, .ready)
      for verdict in [PeerVerdict.avoid, .cut] { pool.pinged(0, verdict) }
    }
    #expect(!pool.isHealthy(0))
    pool.probed(0, .ready)

    #expect(pool.isHealthy(0))
  }

  @Test
  func `a server that stops gets no new connection, and keeps those that it has unless it falls silent`() {
    var pool = ServerPool(count: 2)
    pool.connected(1)

    #expect(pool.verdicts(0, .stopping, .stopping, .stopping) == [.avoid, .avoid, .avoid])
    #expect(pool.choose(at: .now(), tried: []) == 1)
    #expect(pool.verdicts(0, .silent, .silent, from: 13) == [.avoid, .cut])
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

  @Test(.timeLimit(.minutes(2)))
  func `a server that responds to pings keeps a waiting request while its probes time out`() async throws {
    let group = MultiThreadedEventLoopGroup.singleton
    let key = try PrivateKey.generateP256()
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: "server"), notBefore: 0, notAfter: 1 << 33, forServer: true)
    let tls = try TLSServerContext(chain: [template.selfSigned(with: key)], key: key)
    let arrivals = Mutex(0)
    let slow = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: tls) { _ in
      // The client's request waits with the probes, until the third of those has come.
      arrivals.withLock { $0 += 1 }
      while !Task.isCancelled, arrivals.withLock({ $0 < 4 }) { try? await Task.sleep(for: .milliseconds(20)) }
      return .full(status: 200, headers: [:], body: [])
    }
    let fast = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: tls) { _ in
      .full(status: 204, headers: [:], body: [])
    }
    let pings = await PingResponder.start(
      on: [try SocketAddress(ipAddress: "127.0.0.1", port: slow.port)], logger: Logger(label: "test"))
    let (balancer, socket) = try await LoadBalancer.start(
      host: "127.0.0.1", port: 0, servers: [slow, fast].map { .init(host: "127.0.0.1", port: $0.port) },
      group: group)
    let client = WebClient(group: group, options: .init(tls: try TLSClientContext(trust: .anyone)))
    let request = WebClientRequest(
      method: "POST", host: "127.0.0.1", port: try #require(socket.localAddress?.port), path: "/")
    async let status = client.send(request).status
    try await eventually { arrivals.withLock { $0 == 1 } }

    let probing = Task { await balancer.probe { _, _ in } }

    #expect(try await status == 200)
    probing.cancel()
    client.close()
    await pings.stop()
    try await socket.close()
    for server in [slow, fast] { await server.drain(deadline: .now()) }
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
