internal import Glibc
package import NIOCore
internal import NIOPosix
internal import Primitives
internal import Sockets
package import TLS

/// What a client bounds on one connection.
package struct ClientLimits: Sendable {
  /// Calls that wait for the server's MAX_CONCURRENT_STREAMS; more fail as RESOURCE_EXHAUSTED.
  package var maxQueuedCalls = 10_000
  /// Bytes of one answer. Snapshots come in pieces of 64 KiB and ranges may be large: 64 MiB.
  package var maxMessageBytes = 64 << 20
  package var streamWindowBytes = 4 << 20
  package var connectionWindowBytes = 16 << 20
  package var maxHeaderListBytes = 64 << 10
  /// Silence after which the server is pinged, and how long it may take to answer; nil pings never.
  package var keepaliveInterval: TimeAmount?
  package var keepaliveTimeout: TimeAmount = .seconds(20)
  package var userAgent = "tern"

  package init() {}
}

package enum GRPCClientConnector {
  /// Connects and waits for the server's preface; calls may start as soon as the future succeeds, which is on
  /// `eventLoop`. Fails with a `GRPCStatus` that names the address: FAILED_PRECONDITION if the TLS settings of the
  /// two sides do not fit, else UNAVAILABLE.
  /// - extraHandshakeTime: is added to `timeout` if the server accepts the TCP connection in time.
  package static func connect(
    host: String, port: Int, on eventLoop: any EventLoop, timeout: TimeAmount = .seconds(5),
    extraHandshakeTime: TimeAmount = .zero, limits: ClientLimits = ClientLimits(), tls: ClientTLS? = nil
  ) -> EventLoopFuture<GRPCClientConnection> {
    let address = HostText.joined(host, port: port)
    let deadline = NIODeadline.now() + timeout + extraHandshakeTime
    // A name may have several addresses, each with a channel of its own. Only the one that wins gets handlers.
    return bootstrap(on: eventLoop, timeout: timeout)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.autoRead, value: false)
      .connect(host: host, port: port)
      .flatMap { channel in
        let connection = GRPCClientConnection(
          eventLoop: eventLoop, authority: address, limits: limits, usesTLS: tls != nil)
        let ready = connection.whenReady(by: deadline)
        do {
          try tls?.secure(channel, host: host)
          try channel.pipeline.syncOperations.addHandler(connection)
          try channel.syncOptions?.setOption(.autoRead, value: true)
        } catch {
          channel.close(promise: nil)
          return eventLoop.makeFailedFuture(error)
        }
        return ready.map { connection }
      }
      .flatMapErrorThrowing { throw refusal($0, by: address) }
  }

  /// Connects to a Unix socket. The authority is `localhost`, as other gRPC clients have it. A path that
  /// begins with `@` is a name in the abstract namespace.
  package static func connect(
    unixSocket path: String, on eventLoop: any EventLoop, timeout: TimeAmount = .seconds(5),
    limits: ClientLimits = ClientLimits()
  ) -> EventLoopFuture<GRPCClientConnection> {
    let bootstrap = bootstrap(on: eventLoop, timeout: timeout)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(
            GRPCClientConnection(eventLoop: eventLoop, authority: "localhost", limits: limits))
        }
      }
    let connected: EventLoopFuture<any Channel>
    do {
      connected =
        path.hasPrefix("@")
        ? bootstrap.withConnectedSocket(try connectedSocket(abstractName: Array(path.utf8.dropFirst())))
        : bootstrap.connect(unixDomainSocketPath: path)
    } catch {
      connected = eventLoop.makeFailedFuture(error)
    }
    return connected.flatMapThrowing {
      try $0.pipeline.syncOperations.handler(type: GRPCClientConnection.self)
    }
    .flatMapErrorThrowing { throw refusal($0, by: path) }
  }

  /// The length of the address is part of an abstract name, and NIO always passes that of the whole structure.
  /// This does not block: a Unix socket connects at once, or fails because the listener's queue is full.
  private static func connectedSocket(abstractName name: [UInt8]) throws -> Int32 {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    guard name.count < MemoryLayout.size(ofValue: address.sun_path) else {
      throw IOError(errnoCode: ENAMETOOLONG, reason: "connect")
    }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: [0] + name) }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + 1 + name.count)
    let descriptor = socket(
      AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { throw IOError(errnoCode: errno, reason: "socket") }
    let code = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        Glibc.connect(descriptor, $0, length) == 0 ? 0 : errno
      }
    }
    guard code == 0 else {
      close(descriptor)
      throw IOError(errnoCode: code, reason: "connect")
    }
    return descriptor
  }

  private static func bootstrap(on eventLoop: any EventLoop, timeout: TimeAmount) -> ClientBootstrap {
    ClientBootstrap(group: eventLoop)
      .connectTimeout(timeout)
      .channelOption(
        .recvAllocator, value: AdaptiveRecvByteBufferAllocator(minimum: 2048, initial: 8192, maximum: 262_144)
      )
  }

  private static func refusal(_ error: any Error, by address: String) -> GRPCStatus {
    error as? GRPCStatus
      ?? GRPCStatus(
        .unavailable, "cannot connect to \(address): \(SocketErrorText.of(error))", isUnprocessed: true
      ).caused(by: ConnectionFailure(error))
  }
}
