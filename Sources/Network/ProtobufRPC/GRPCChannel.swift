package import HTTP2
package import NIOCore
package import SwiftProtobuf
internal import Synchronization

/// Calls to one gRPC server, from any task. It connects when a call needs it, so it outlives restarts of the server.
package final class GRPCChannel: Sendable {
  package enum Address: Sendable {
    case unixSocket(String)
    case tcp(host: String, port: Int)
  }

  private let address: Address
  private let eventLoop: any EventLoop
  private let limits: ClientLimits
  private let connectTimeout: TimeAmount
  private let current: NIOLoopBoundBox<EventLoopFuture<GRPCClientConnection>?>
  /// Connections that reached the server's stream limit. Each closes with its last call.
  private let retired: NIOLoopBoundBox<[GRPCClientConnection]>

  package init(
    _ address: Address, on eventLoop: any EventLoop, limits: ClientLimits = ClientLimits(),
    connectTimeout: Duration = .seconds(5)
  ) {
    self.address = address
    self.eventLoop = eventLoop
    self.limits = limits
    self.connectTimeout = TimeAmount(connectTimeout)
    current = .makeEmptyBox(eventLoop: eventLoop)
    retired = .makeBoxSendingValue([], eventLoop: eventLoop)
  }

  /// Ends all calls. A later call connects again.
  package func close() {
    eventLoop.execute {
      self.current.value.take()?.whenSuccess { $0.close() }
      for connection in exchange(&self.retired.value, with: []) { connection.close() }
    }
  }

  /// A unary call. It is cancelled with its task.
  package func call<Response: Message>(
    _ path: String, _ request: some Message, timeout: Duration?
  ) async throws(GRPCStatus) -> Response {
    let response = Mutex<ByteBuffer?>(nil)
    let status = await stream(path, request, timeout: timeout) { bytes in response.withLock { $0 = bytes } }
    guard status.code == .ok else { throw status }
    guard let decoded: Response = response.withLock({ $0 }).flatMap(Self.decode) else {
      throw GRPCStatus(.internalError, "the response to \(path) is missing or malformed")
    }
    return decoded
  }

  /// A call with a stream of responses, which `receive` gets on the event loop. Returns how it ended.
  package func stream(
    _ path: String, _ request: some Message, timeout: Duration?,
    receive: @escaping @Sendable (ByteBuffer) -> Void
  ) async -> GRPCStatus {
    guard let bytes: [UInt8] = try? request.serializedBytes() else {
      return GRPCStatus(.invalidArgument, "the request to \(path) is too large")
    }
    let exchange = Exchange(receive: receive, done: eventLoop.makePromise())
    eventLoop.execute {
      self.connection().whenComplete { result in
        switch result {
        case .success(let connection): exchange.start(path, bytes, timeout: timeout, on: connection)
        case .failure(let error): exchange.ended(error as? GRPCStatus ?? GRPCStatus(.unavailable, "\(error)"))
        }
      }
    }
    var status = await withTaskCancellationHandler {
      (try? await exchange.done.futureResult.get()) ?? GRPCStatus(.cancelled)
    } onCancel: {
      eventLoop.execute { exchange.cancel() }
    }
    // The connection names its peer by the authority, which says nothing about a Unix socket.
    if case .unixSocket(let socket) = address, status.code == .unavailable {
      status.message = status.message.replacing("connection to localhost ", with: "connection to \(socket) ")
    }
    return status
  }

  package static func decode<Response: Message>(_ bytes: ByteBuffer) -> Response? {
    var options = BinaryDecodingOptions()
    options.discardUnknownFields = true
    return try? Response(serializedBytes: Array(buffer: bytes), options: options)
  }

  private func connection() -> EventLoopFuture<GRPCClientConnection> {
    guard let known = current.value else { return connect() }
    return known.flatMap { connection in
      // Pulls, hooks and event streams last long, and other calls must not wait behind them.
      if connection.isUsable, connection.openCalls >= max(connection.callLimit, 1) {
        self.retired.value = self.retired.value.filter { $0.openCalls > 0 } + [connection]
        connection.closeGracefully()
      }
      if connection.isUsable { return known }
      if self.current.value === known { self.current.value = nil }
      return self.connection()
    }
  }

  private func connect() -> EventLoopFuture<GRPCClientConnection> {
    let connecting =
      switch address {
      case .unixSocket(let path):
        GRPCClientConnector.connect(unixSocket: path, on: eventLoop, timeout: connectTimeout, limits: limits)
      case .tcp(let host, let port):
        GRPCClientConnector.connect(
          host: host, port: port, on: eventLoop, timeout: connectTimeout, limits: limits)
      }
    current.value = connecting
    connecting.whenFailure { _ in
      if self.current.value === connecting { self.current.value = nil }
    }
    return connecting
  }
}

/// One call. `@unchecked Sendable`: its state belongs to the channel's event loop.
private final class Exchange: CallReceiver, @unchecked Sendable {
  let done: EventLoopPromise<GRPCStatus>
  private let receive: @Sendable (ByteBuffer) -> Void
  private var call: (any ClientCall)?
  private var isEnded = false

  init(receive: @escaping @Sendable (ByteBuffer) -> Void, done: EventLoopPromise<GRPCStatus>) {
    self.receive = receive
    self.done = done
  }

  func start(_ path: String, _ request: [UInt8], timeout: Duration?, on connection: GRPCClientConnection) {
    guard !isEnded else { return }
    let call = connection.start(
      path: path, metadata: Headers(), timeout: timeout.map { TimeAmount($0) }, receiver: self)
    self.call = call
    call.sendLast(ByteBuffer(bytes: request))
  }

  func cancel() {
    call?.cancel()
    ended(GRPCStatus(.cancelled, "the call was cancelled by its caller"))
  }

  func received(_ message: ByteBuffer) { receive(message) }

  func ended(_ status: GRPCStatus) {
    guard !isEnded else { return }
    isEnded = true
    call = nil
    done.succeed(status)
  }
}
