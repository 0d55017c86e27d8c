package import NIOCore
internal import NIOPosix
internal import PKI

/// Guards an accepted connection until it is known to be acceptable: it tells TLS from plain text by the first
/// bytes, puts a `TLSHandler` in front of itself, and checks the client's address. Only then does the connection
/// get the handlers that serve it, which see it become active.
final class TLSAdmission: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private enum Phase {
    case detecting, handshaking, checkingAddress, admitted, closed
  }

  private static let maxHeldBytes = 256 << 10
  /// How long a handshake may go on once the server has asked its connections to end. The client may think it
  /// complete, and have sent requests already.
  private static let gracePeriod = TimeAmount.milliseconds(250)

  private let server: ServerTLS
  private var serve: (() throws -> Void)?
  private var phase = Phase.detecting
  private var held = ByteBuffer()
  private var heldEvents: [Any] = []
  private var timer: Scheduled<Void>?
  private var remote = ""
  private(set) var usesTLS = false
  private(set) var commonName: String?

  init(_ server: ServerTLS, serve: @escaping () throws -> Void) {
    self.server = server
    self.serve = serve
  }

  func handlerAdded(context: ChannelHandlerContext) {
    remote = context.remoteAddress?.ipAddress ?? ""
    timer = context.eventLoop.assumeIsolated().scheduleTask(in: server.options.handshakeTimeout) {
      self.reject(context, self.phase == .detecting ? nil : "the handshake timed out")
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    timer.take()?.cancel()
    serve = nil
    if phase != .admitted { phase = .closed }
  }

  func channelActive(context: ChannelHandlerContext) {}

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard phase != .admitted else { return context.fireChannelRead(data) }
    guard phase != .closed else { return }
    held.writeImmutableBuffer(unwrapInboundIn(data))
    if phase == .detecting {
      detect(context)
    } else if held.readableBytes > Self.maxHeldBytes {
      reject(context, "the client sent too much before its address was checked")
    }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard phase != .admitted else { return context.fireUserInboundEventTriggered(event) }
    guard !(event is TLSEstablished), phase != .closed else { return }
    heldEvents.append(event)
    guard heldEvents.count == 1 else { return }
    timer?.cancel()
    timer = context.eventLoop.assumeIsolated().scheduleTask(in: Self.gracePeriod) {
      self.reject(context, nil)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if phase == .admitted { context.fireErrorCaught(error) } else { reject(context, nil) }
  }

  /// A ClientHello begins with the record type 22 and a version from 3.1 to 3.4 (RFC 8446, 5.1). HTTP begins with
  /// a letter, and the third byte of a peer's first frame is 0.
  private func detect(_ context: ChannelHandlerContext) {
    let hello: [ClosedRange<UInt8>] = [22...22, 3...3, 1...4]
    guard zip(hello, held.readableBytesView).allSatisfy({ $0.contains($1) }) else {
      guard server.options.acceptsPlain else {
        context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: TLSError.responseToPlainText)), promise: nil)
        return reject(context, "the client does not use TLS")
      }
      return admit(context)
    }
    guard held.readableBytes >= hello.count else { return }
    do {
      let handler = TLSHandler(try server.makeSession(for: remote), isServer: true)
      handler.observer = { self.observe($0, context) }
      try context.pipeline.syncOperations.addHandler(handler, position: .before(self))
    } catch {
      return reject(context, (error as? TLSError)?.reason)
    }
    phase = .handshaking
    usesTLS = true
    context.pipeline.fireChannelRead(takeHeld())
  }

  private func observe(_ result: Result<TLSSession, TLSError>, _ context: ChannelHandlerContext) {
    guard phase == .handshaking else { return }
    switch result {
    case .failure(let error): server.log(error.reason, from: remote)
    case .success(let session):
      guard let leaf = session.verifiedChain.last else { return admit(context) }
      guard server.credentials.track(context.channel, chain: session.verifiedChain) else {
        return reject(context, "cannot accept \(leaf.summary): it is revoked")
      }
      commonName = leaf.subject.commonName
      if server.options.checksAddress { checkAddress(leaf, context) } else { admit(context) }
    }
  }

  private func checkAddress(_ leaf: Certificate, _ context: ChannelHandlerContext) {
    let check = AddressCheck(leaf, address: remote)
    guard !check.passesWithoutLookup else { return admit(context) }
    phase = .checkingAddress
    NIOThreadPool.singleton.runIfActive(eventLoop: context.eventLoop) { check.passesWithLookup() }
      .assumeIsolated().whenComplete { result in
        guard self.phase == .checkingAddress else { return }
        if (try? result.get()) == true { return self.admit(context) }
        self.reject(context, "cannot accept \(leaf.summary): it does not name the address of the connection")
      }
  }

  private func admit(_ context: ChannelHandlerContext) {
    timer.take()?.cancel()
    guard context.channel.isActive, let serve = serve.take(), (try? serve()) != nil else {
      return reject(context, nil)
    }
    phase = .admitted
    context.fireChannelActive()
    for event in heldEvents { context.fireUserInboundEventTriggered(event) }
    heldEvents = []
    guard held.readableBytes > 0 else { return }
    context.fireChannelRead(NIOAny(takeHeld()))
    context.fireChannelReadComplete()
  }

  /// Without a reason nothing is logged, as for port probes.
  private func reject(_ context: ChannelHandlerContext, _ reason: String?) {
    guard phase != .closed else { return }
    phase = .closed
    if let reason { server.log(reason, from: remote) }
    context.channel.close(promise: nil)
  }

  private func takeHeld() -> ByteBuffer {
    defer { held = ByteBuffer() }
    return held
  }
}

/// What a `ServerTLS` knows of an accepted connection. Read these on the channel's event loop.
extension Channel {
  package var usesTLS: Bool { admission?.usesTLS ?? false }

  /// The common name of the client's certificate, if a trusted CA has issued it.
  package var clientCommonName: String? { admission?.commonName }

  private var admission: TLSAdmission? { try? pipeline.syncOperations.handler(type: TLSAdmission.self) }
}
