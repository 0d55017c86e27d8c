internal import NIOCore
package import NIOPosix

extension ServerBootstrap {
  /// Caps the accepted connections by `limit`, and pauses after a failed accept. Without the pause, a process
  /// that is out of descriptors would retry in a busy loop. This sets the server channel's initializer.
  package func limitingConnections(to limit: ConnectionLimit) -> ServerBootstrap {
    serverChannelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHandlers(
          AcceptBackoffHandler(shouldForwardIOErrorCaught: false) { _ in .milliseconds(100) },
          AcceptLimiter(limit))
      }
    }
  }
}

/// The handler of a listening socket that passes on only the connections that its limit admits.
final class AcceptLimiter: ChannelDuplexHandler {
  typealias InboundIn = any Channel
  typealias OutboundIn = Never

  private static let pause = TimeAmount.milliseconds(2)

  private let limit: ConnectionLimit
  private var scheduledRead: Scheduled<Void>?

  init(_ limit: ConnectionLimit) {
    self.limit = limit
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let connection = unwrapInboundIn(data)
    if limit.admit(connection, now: context.eventLoop.now) {
      context.fireChannelRead(data)
    } else {
      connection.close(promise: nil)
    }
  }

  /// Connections close on their own event loops, which may lag behind this one.
  func read(context: ChannelHandlerContext) {
    guard scheduledRead == nil else { return }
    guard limit.isWaitingForCloses else { return context.read() }
    scheduledRead = context.eventLoop.assumeIsolated().scheduleTask(in: Self.pause) {
      self.scheduledRead = nil
      self.read(context: context)
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    scheduledRead?.cancel()
    context.fireChannelInactive()
  }
}
