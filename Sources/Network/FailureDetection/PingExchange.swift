internal import Glibc
import Host
import NIOCore
import NIOPosix
import Sockets

/// Runs `SharedPings` for the processes that this one starts. They find its Unix socket in their environment.
///
/// A connection carries one subscription, one byte that confirms it, and one alert. However it ends, the client pings by
/// itself again.
///
/// `@unchecked Sendable`: the state belongs to the thread of the pings.
package final class PingExchange: @unchecked Sendable {
  package struct Listener: Sendable {
    fileprivate let channel: any Channel

    /// Removes the socket. It blocks.
    package func close() { try? channel.close().wait() }
  }

  private static let variable = "TERN_PING_EXCHANGE"
  private static let maxClients = 256

  private var pings = SharedPings(firstToken: .random(in: 0...UInt64.max), jitter: .random(in: 0.75...1.25))
  private var clients: [Int: any Channel] = [:]
  private var lastClient = 0
  private var sockets: [NIOBSDSocket.ProtocolFamily: EventLoopFuture<DatagramSender>] = [:]
  private var timer: (deadline: Duration, task: Scheduled<Void>)?

  private init() {}

  /// Where this process finds the exchange. Nil if its machine has none.
  static let path = getenv(variable).flatMap { $0.pointee == 0 ? nil : String(cString: $0) }

  /// Names `path` to the processes that this one will start, if the owner has turned the exchange on by setting its
  /// variable. Returns whether it has. No other thread may read the environment meanwhile.
  package static func announce(path: String) -> Bool {
    getenv(variable).map { $0.pointee != 0 } == true && setenv(variable, path, 1) == 0
  }

  /// Listens at `path` for root and for `group`, until the result is closed. It blocks. The pings get the calling
  /// thread's priority, which its children inherit too.
  package static func listen(at path: String, group: UInt32?) throws -> Listener {
    PingSocket.loop.execute { [niceness = getpriority(0, 0)] in _ = setpriority(0, 0, niceness) }
    let exchange = PingExchange()
    let listener = try ServerBootstrap(group: PingSocket.loop)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          guard exchange.clients.count < maxClients else { throw ChannelError.operationUnsupported }
          exchange.lastClient += 1
          exchange.clients[exchange.lastClient] = channel
          try channel.pipeline.syncOperations.addHandler(ClientHandler(exchange, client: exchange.lastClient))
        }
      }
      .bind(unixDomainSocketPath: path, cleanupExistingSocketFile: true).wait()
    guard chown(path, .max, group ?? .max) == 0, chmod(path, group == nil ? 0o600 : 0o660) == 0 else {
      defer { listener.close(promise: nil) }
      throw FileError(action: "set the permissions of", path: path, errno: errno)
    }
    return Listener(channel: listener)
  }

  private func tick() {
    timer = nil
    for socket in sockets.values { socket.whenSuccess { self.receiveWaiting(from: $0) } }
    for output in pings.tick(at: PingSocket.uptime) {
      switch output {
      case .ping(let address, let token):
        socket(for: address.protocol)?.whenSuccess { $0.send(Ping(token: token).encoded, to: address) }
      case .alert(let client, let alert):
        clients[client]?.writeAndFlush(alert.encoded, promise: nil)
        clients[client]?.close(promise: nil)
      }
    }
    scheduleTick()
  }

  /// If a flood hides a response, the clients wake up and use their own sockets.
  private func receiveWaiting(from socket: DatagramSender) {
    for _ in 0..<pings.serverCount * 4 {
      guard let datagram = socket.takeDatagram(maxBytes: 64) else { return }
      if let ping = Ping(decoding: datagram) { pings.receive(ping) }
    }
  }

  private func scheduleTick() {
    guard let deadline = pings.deadline, deadline != timer?.deadline else { return }
    timer?.task.cancel()
    timer = (
      deadline, PingSocket.loop.scheduleTask(in: TimeAmount(deadline - PingSocket.uptime)) { self.tick() }
    )
  }

  private func socket(for family: NIOBSDSocket.ProtocolFamily) -> EventLoopFuture<DatagramSender>? {
    if let socket = sockets[family] { return socket }
    let socket = PingSocket.open(family) { _ in }
    sockets[family] = socket
    socket?.whenSuccess { try? $0.channel.syncOptions?.setOption(.autoRead, value: false) }
    socket?.flatMap(\.channel.closeFuture).whenComplete { _ in self.sockets[family] = nil }
    return socket
  }

  private final class ClientHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let exchange: PingExchange
    private let client: Int
    /// Nil once the subscription is complete.
    private var request: ByteBuffer? = ByteBuffer()

    init(_ exchange: PingExchange, client: Int) { (self.exchange, self.client) = (exchange, client) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      request?.writeImmutableBuffer(unwrapInboundIn(data))
      guard let bytes = request, bytes.readableBytes <= PingSubscription.maxBytes else {
        return context.close(promise: nil)
      }
      guard let subscription = PingSubscription(decoding: bytes) else { return }
      request = nil
      exchange.pings.add(subscription, of: client, at: PingSocket.uptime)
      exchange.scheduleTick()
      context.channel.writeAndFlush(ByteBuffer(bytes: [0]), promise: nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func handlerRemoved(context: ChannelHandlerContext) {
      exchange.clients[client] = nil
      exchange.pings.remove(client)
    }
  }
}
