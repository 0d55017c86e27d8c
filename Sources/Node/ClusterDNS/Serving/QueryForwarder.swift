internal import Glibc
internal import KubeObject
internal import Logging
internal import NIOCore
internal import NIOPosix

/// Answers from the cache, or else asks the upstream servers in the order that `UpstreamHealth` gives.
///
/// Each attempt over UDP has a socket and an ID of its own, both random, which makes a response hard to forge (RFC 5452).
/// `@unchecked Sendable`: the state belongs to the loop.
final class QueryForwarder: @unchecked Sendable {
  /// Stub resolvers wait five seconds, in which a third server is still asked.
  private static let timeout = TimeAmount.seconds(2)
  /// No server is asked after this time. The last one gets what is left of it, if that is more than `timeout`.
  private static let totalTimeout = TimeAmount.milliseconds(4500)
  /// For servers that fail at once. A `forward` of CoreDNS takes no more.
  private static let maximumAttempts = 15
  private static let checkInterval = TimeAmount.milliseconds(500)
  private static let checkTimeout = TimeAmount.seconds(1)

  /// The health checks of any other server end.
  var configuredServers: [UpstreamServer] = []
  private(set) var cache: UpstreamCache
  private let loop: any EventLoop
  private let logger: Logger
  private let idle = IdleConnections()
  private var inFlight = ForwardingLimit()
  private var health = UpstreamHealth()
  private var nextWarning = NIODeadline.distantPast

  init(cacheTTL: Duration, on loop: any EventLoop, logger: Logger) {
    cache = UpstreamCache(maximumTTL: cacheTTL)
    self.loop = loop
    self.logger = logger
  }

  var uptime: Duration { .nanoseconds(loop.now.uptimeNanoseconds) }

  func forward(_ query: ForwardedQuery, for client: IPAddress, respond: @escaping @Sendable ([UInt8]) -> Void)
  {
    if let cached = cache.response(to: query, at: uptime) { return respond(cached) }
    guard !query.servers.isEmpty else {
      warn(
        "no server of the stub domain \(query.domain) has an address; see the ConfigMap \(DNSConfiguration.key)"
      )
      return respond(query.failure)
    }
    guard inFlight.acquire(for: client, in: query.domain) else {
      warn("too many forwarded queries are in progress, so one of \(client.text) has failed")
      return respond(query.failure)
    }
    let order = health.order(of: query.servers).prefix(Self.maximumAttempts)
    attempt(query, at: order, until: loop.now + Self.totalTimeout, fallback: nil) {
      self.inFlight.release(for: client, in: query.domain)
      respond($0)
    }
  }

  /// Finds an address for this server's own use: the first of IPv4, or else of IPv6.
  func lookUp(
    _ name: DomainName, at servers: [UpstreamServer], types: ArraySlice<RecordType> = [.a, .aaaa],
    finish: @escaping @Sendable (IPAddress?) -> Void
  ) {
    guard let type = types.first else {
      warn("cannot find the address of \(name), which the ConfigMap \(DNSConfiguration.key) has as a server")
      return finish(nil)
    }
    let message = DNSMessage(
      flags: .recursionDesired, questions: [.init(name: name, type: type)], edns: .init())
    let query = ForwardedQuery(message, over: .udp, for: name, after: [], to: servers)
    attempt(query, at: health.order(of: servers)[...], until: loop.now + Self.totalTimeout, fallback: nil) {
      let answers = (try? DNSMessage(decoding: $0))?.answers ?? []
      for case .address(let address) in answers.map(\.content) { return finish(address) }
      self.lookUp(name, at: servers, types: types.dropFirst(), finish: finish)
    }
  }

  private func attempt(
    _ query: ForwardedQuery, at order: ArraySlice<UpstreamServer>, until deadline: NIODeadline,
    fallback: Exchange.Response?,
    respond: @escaping @Sendable ([UInt8]) -> Void
  ) {
    guard let server = order.first, loop.now < deadline else {
      if let fallback { cache.store(fallback.received, for: query, at: uptime) }
      return respond(fallback?.bytes ?? query.failure)
    }
    let timeout = order.count == 1 ? max(deadline - loop.now, Self.timeout) : Self.timeout
    exchange(query, with: server, timeout: timeout).whenComplete { [self] result in
      switch result {
      case .success(let response) where response.isFailure:
        attempt(query, at: order.dropFirst(), until: deadline, fallback: response, respond: respond)
      case .success(let response):
        cache.store(response.received, for: query, at: uptime)
        respond(response.bytes)
      case .failure(let error):
        warn("no response from the upstream server \(server): \(error)")
        if health.beginChecks(of: server) { check(server) }
        attempt(query, at: order.dropFirst(), until: deadline, fallback: fallback, respond: respond)
      }
    }
  }

  private func check(_ server: UpstreamServer) {
    exchange(.healthCheck, with: server, timeout: Self.checkTimeout).whenComplete { [self] result in
      guard case .failure = result, configuredServers.contains(server) else {
        if health.isDown(server) { cache.removeResponses(inPlaceOf: server) }
        return health.endChecks(of: server)
      }
      health.recordFailedCheck(of: server)
      loop.scheduleTask(in: Self.checkInterval) { self.check(server) }
    }
  }

  private func exchange(
    _ query: ForwardedQuery, with server: UpstreamServer, timeout: TimeAmount, mayReuse: Bool = true
  ) -> EventLoopFuture<Exchange.Response> {
    let promise = loop.makePromise(of: Exchange.Response.self)
    let (maximumTTL, deadline) = (cache.clientTTL, loop.now + timeout)
    let begin: @Sendable (any Channel) -> EventLoopFuture<Void> = { [idle] channel in
      let exchange = NIOLoopBound(
        Exchange(query, maximumTTL: maximumTTL, promise: promise), eventLoop: channel.eventLoop)
      promise.futureResult.whenComplete { result in
        guard case .success = result, query.transport == .tcp, !exchange.value.hasUnreadBytes else {
          return channel.close(promise: nil)
        }
        channel.pipeline.syncOperations.removeHandler(exchange.value, promise: nil)
        idle.keep(channel, to: server)
      }
      return channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHandler(exchange.value, position: .first)
      }
    }
    let timer = loop.scheduleTask(in: timeout) { promise.fail(ChannelError.connectTimeout(timeout)) }
    let result = promise.futureResult.always { _ in timer.cancel() }
    guard query.transport == .tcp, mayReuse, let channel = idle.take(to: server) else {
      connect(to: server, over: query.transport, begin).cascadeFailure(to: promise)
      return result
    }
    begin(channel).cascadeFailure(to: promise)
    // A server may close an idle connection while a query is on its way, which is no sign that it is down.
    return result.flatMapError { [self] error in
      guard loop.now < deadline else { return loop.makeFailedFuture(error) }
      return exchange(query, with: server, timeout: deadline - loop.now, mayReuse: false)
    }
  }

  private func connect(
    to server: UpstreamServer, over transport: Transport,
    _ begin: @escaping @Sendable (any Channel) -> EventLoopFuture<Void>
  ) -> EventLoopFuture<any Channel> {
    loop.makeCompletedFuture { try Self.socketAddress(of: server) }.flatMap { [loop] address in
      guard transport == .tcp else {
        return DatagramBootstrap(group: loop).channelInitializer(begin).connect(to: address)
      }
      return ClientBootstrap(group: loop)
        .channelInitializer { channel in
          channel.pipeline.addHandler(IdleConnections.Guard()).flatMap { begin(channel) }
        }
        .connect(to: address)
    }
  }

  /// An interface can come and go, so its name is looked up each time.
  private static func socketAddress(of server: UpstreamServer) throws -> SocketAddress {
    let address = try SocketAddress(ipAddress: server.address.text, port: server.port)
    guard let zone = server.zone, case .v6(let unscoped) = address else { return address }
    let index = UInt32(zone) ?? if_nametoindex(zone)
    guard index != 0 else { throw IOError(errnoCode: ENODEV, reason: "interface \(zone)") }
    var scoped = unscoped.address
    // This is `sin6_scope_id`, the last field. The compiler attributes its name to a private module of NIO.
    withUnsafeMutableBytes(of: &scoped) {
      $0.storeBytes(of: index, toByteOffset: $0.count - 4, as: UInt32.self)
    }
    return SocketAddress(scoped)
  }

  private func warn(_ message: @autoclosure () -> String) {
    guard loop.now >= nextWarning else { return }
    nextWarning = loop.now + .seconds(30)
    logger.warning("\(message())")
  }
}

/// One query and its response, on a connected socket.
private final class Exchange: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  /// `bytes` are for the client, and `received` is what the server has sent. Both have the TTLs cut.
  typealias Response = (bytes: [UInt8], isFailure: Bool, received: [UInt8])

  /// A lost datagram should cost much less than the client's timeout, and not end in SERVFAIL.
  private static let retransmissionInterval = TimeAmount.milliseconds(600)

  private let query: ForwardedQuery
  private let maximumTTL: UInt32
  private let promise: EventLoopPromise<Response>
  private let id = UInt16.random(in: .min ... .max)
  private var received = ByteBuffer()

  init(_ query: ForwardedQuery, maximumTTL: UInt32, promise: EventLoopPromise<Response>) {
    self.maximumTTL = maximumTTL
    self.query = query
    self.promise = promise
  }

  var hasUnreadBytes: Bool { received.readableBytes > 0 }

  func handlerAdded(context: ChannelHandlerContext) {
    if context.channel.isActive { channelActive(context: context) }
  }

  func channelActive(context: ChannelHandlerContext) {
    let bytes = query.query(id: id)
    let buffer = query.transport == .tcp ? ByteBuffer(framing: bytes) : ByteBuffer(bytes: bytes)
    context.writeAndFlush(NIOAny(buffer)).cascadeFailure(to: promise)
    guard query.transport == .udp else { return }
    let (channel, interval) = (context.channel, Self.retransmissionInterval)
    let retransmission = context.eventLoop.scheduleRepeatedTask(initialDelay: interval, delay: interval) {
      _ in
      channel.writeAndFlush(buffer, promise: nil)
    }
    promise.futureResult.whenComplete { _ in retransmission.cancel() }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard query.transport == .tcp else {
      return accept(Array(UDPHandler.unwrapInboundIn(data).data.readableBytesView))
    }
    received.writeImmutableBuffer(unwrapInboundIn(data))
    while let message = received.readFramedMessage() { accept(message) }
    received.discardReadBytes()
  }

  private func accept(_ message: [UInt8]) {
    let bytes = DNSMessage.limitingTTLs(in: message, to: maximumTTL)
    if let response = query.response(from: bytes, id: id) {
      promise.succeed((response.bytes, response.isFailure, bytes))
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { promise.fail(error) }

  func channelInactive(context: ChannelHandlerContext) { promise.fail(ChannelError.eof) }
}
