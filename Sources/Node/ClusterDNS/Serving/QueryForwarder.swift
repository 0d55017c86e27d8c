internal import KubeObject
internal import Logging
internal import NIOCore
internal import NIOPosix

/// Asks the upstream servers in turn, starting with the one that answered last.
///
/// Each attempt has a socket and an ID of its own, both random, which makes a response hard to forge (RFC 5452).
/// `@unchecked Sendable`: the state belongs to the loop.
final class QueryForwarder: @unchecked Sendable {
  /// Stub resolvers wait five seconds, in which a third server is still asked.
  private static let timeout = TimeAmount.seconds(2)
  private static let maximumAttempts = 3

  private let upstreams: [UpstreamServer]
  private let loop: any EventLoop
  private let logger: Logger
  /// With the TCP connections, this stays below the usual limit of 1,024 open files.
  private var inFlight = ClientLimit(total: 512, perClient: 128)
  private var preferred = 0
  private var nextWarning = NIODeadline.distantPast

  init(_ upstreams: [UpstreamServer], on loop: any EventLoop, logger: Logger) {
    self.upstreams = upstreams
    self.loop = loop
    self.logger = logger
  }

  func forward(_ query: ForwardedQuery, for client: IPAddress, respond: @escaping @Sendable ([UInt8]) -> Void)
  {
    guard inFlight.acquire(for: client) else {
      warn("too many forwarded queries are in progress, so one of \(client.text) has failed")
      return respond(query.failure)
    }
    let order = upstreams.indices.prefix(Self.maximumAttempts).map { (preferred + $0) % upstreams.count }
    attempt(query, at: order[...], fallback: query.failure) {
      self.inFlight.release(for: client)
      respond($0)
    }
  }

  private func attempt(
    _ query: ForwardedQuery, at order: ArraySlice<Int>, fallback: [UInt8],
    respond: @escaping @Sendable ([UInt8]) -> Void
  ) {
    guard let index = order.first else { return respond(fallback) }
    exchange(query, with: upstreams[index]).whenComplete { [self] result in
      switch result {
      case .success((let bytes, isFailure: false)):
        preferred = index
        respond(bytes)
      case .success((let bytes, isFailure: true)):
        attempt(query, at: order.dropFirst(), fallback: bytes, respond: respond)
      case .failure(let error):
        warn("no response from the upstream server \(upstreams[index]): \(error)")
        attempt(query, at: order.dropFirst(), fallback: fallback, respond: respond)
      }
    }
  }

  private func exchange(_ query: ForwardedQuery, with server: UpstreamServer) -> EventLoopFuture<
    Exchange.Response
  > {
    let promise = loop.makePromise(of: Exchange.Response.self)
    let initializer: @Sendable (any Channel) -> EventLoopFuture<Void> = { channel in
      promise.futureResult.whenComplete { _ in channel.close(promise: nil) }
      return channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHandler(Exchange(query, promise: promise))
      }
    }
    let connection = loop.makeCompletedFuture {
      try SocketAddress(ipAddress: server.address.text, port: server.port)
    }
    .flatMap { [loop] address in
      query.transport == .tcp
        ? ClientBootstrap(group: loop).channelInitializer(initializer).connect(to: address)
        : DatagramBootstrap(group: loop).channelInitializer(initializer).connect(to: address)
    }
    connection.cascadeFailure(to: promise)
    let timer = loop.scheduleTask(in: Self.timeout) {
      promise.fail(ChannelError.connectTimeout(Self.timeout))
    }
    return promise.futureResult.always { _ in timer.cancel() }
  }

  private func warn(_ message: @autoclosure () -> String) {
    guard loop.now >= nextWarning else { return }
    nextWarning = loop.now + .seconds(30)
    logger.warning("\(message())")
  }
}

/// One query and its response, on a connected socket.
private final class Exchange: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias Response = (bytes: [UInt8], isFailure: Bool)

  private let query: ForwardedQuery
  private let promise: EventLoopPromise<Response>
  private let id = UInt16.random(in: .min ... .max)
  private var received = ByteBuffer()

  init(_ query: ForwardedQuery, promise: EventLoopPromise<Response>) {
    self.query = query
    self.promise = promise
  }

  func channelActive(context: ChannelHandlerContext) {
    let bytes = query.query(id: id)
    let buffer = query.transport == .tcp ? ByteBuffer(framing: bytes) : ByteBuffer(bytes: bytes)
    context.writeAndFlush(NIOAny(buffer)).cascadeFailure(to: promise)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard query.transport == .tcp else {
      return accept(Array(UDPHandler.unwrapInboundIn(data).data.readableBytesView))
    }
    received.writeImmutableBuffer(unwrapInboundIn(data))
    while let message = received.readFramedMessage() { accept(message) }
    received.discardReadBytes()
  }

  private func accept(_ bytes: [UInt8]) {
    if let response = query.response(from: bytes, id: id) { promise.succeed(response) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { promise.fail(error) }

  func channelInactive(context: ChannelHandlerContext) { promise.fail(ChannelError.eof) }
}
