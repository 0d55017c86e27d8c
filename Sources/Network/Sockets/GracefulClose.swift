internal import Glibc
package import NIOCore

/// Closes a connection without losing what was written to it.
///
/// A plain `close` drops the writes that wait for the socket. And if the peer is still sending, the kernel
/// responds with a reset, which drops what the kernel has not sent yet. This handler therefore waits for the
/// writes, closes the output, and discards the input until the peer has acknowledged all data and is quiet.
///
/// It is the first handler of the pipeline, so that it also waits for what TLS has written.
package final class GracefulClose: ChannelDuplexHandler {
  package typealias InboundIn = ByteBuffer
  package typealias OutboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  private static let name = "GracefulClose"
  private static let checkInterval = TimeAmount.milliseconds(500)

  private let timeout: TimeAmount
  private var deadline = NIODeadline.distantFuture
  private var unsentBytes = Int.max
  private var isOutputClosed = false
  private var hasReadSinceCheck = false
  private var timer: Scheduled<Void>?

  private init(timeout: TimeAmount) {
    self.timeout = timeout
  }

  /// Starts to close `channel`, whose handlers receive no more data. Call this on the channel's event loop.
  ///
  /// - Parameter timeout: How long the peer may go without taking any data.
  package static func begin(on channel: any Channel, timeout: TimeAmount = .seconds(90)) {
    let pipeline = channel.pipeline.syncOperations
    guard (try? pipeline.context(name: name)) == nil else { return }
    do {
      try channel.syncOptions?.setOption(.allowRemoteHalfClosure, value: true)
      try channel.syncOptions?.setOption(.autoRead, value: true)
      try pipeline.addHandler(GracefulClose(timeout: timeout), name: name, position: .first)
    } catch {
      return channel.close(promise: nil)
    }
    // On its way to this handler, it makes TLS write its close_notify.
    channel.close(mode: .output, promise: nil)
  }

  package func handlerAdded(context: ChannelHandlerContext) {
    deadline = context.eventLoop.now + timeout
    scheduleCheck(context)
  }

  package func handlerRemoved(context: ChannelHandlerContext) {
    timer?.cancel()
  }

  package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    guard mode == .output else { return context.close(mode: mode, promise: promise) }
    context.read()
    // The channel would wait for its writes by itself, but not once the peer has closed its output.
    context.writeAndFlush(wrapOutboundOut(ByteBuffer())).assumeIsolated().whenComplete { _ in
      self.isOutputClosed = true
      self.deadline = context.eventLoop.now + self.timeout
      context.close(mode: .output, promise: promise)
    }
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    hasReadSinceCheck = true
  }

  /// A later handler may have paused reading.
  package func channelReadComplete(context: ChannelHandlerContext) {
    context.read()
  }

  /// The channel closes itself once both directions are closed.
  package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent != .inputClosed { context.fireUserInboundEventTriggered(event) }
  }

  private func scheduleCheck(_ context: ChannelHandlerContext) {
    timer = context.eventLoop.assumeIsolated().scheduleTask(in: Self.checkInterval) { self.check(context) }
  }

  private func check(_ context: ChannelHandlerContext) {
    let unsent = context.channel.unsentBytes
    if unsent < unsentBytes { deadline = context.eventLoop.now + timeout }
    unsentBytes = unsent
    guard context.eventLoop.now < deadline else { return context.close(promise: nil) }
    scheduleCheck(context)
    defer { hasReadSinceCheck = false }
    guard isOutputClosed, !hasReadSinceCheck, let socket = context.channel as? any SocketOptionProvider else {
      return
    }
    socket.getTCPInfo().assumeIsolated().whenComplete { info in
      // The socket leaves this state when the peer has acknowledged the FIN, and so all data before it.
      if (try? info.get()).map({ Int($0.tcpi_state) }) != TCP_FIN_WAIT1 { context.close(promise: nil) }
    }
  }
}

extension Channel {
  /// The bytes that were written and that the socket has not taken yet. Read this on the event loop.
  package var unsentBytes: Int {
    (try? syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
  }
}
