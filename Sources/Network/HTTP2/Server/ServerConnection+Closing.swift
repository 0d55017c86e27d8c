internal import NIOCore

#if canImport(Glibc)
  internal import Glibc
#endif

/// How a connection ends: after an error, or in a shutdown.
extension ServerConnection {
  func fail(_ error: ConnectionError) {
    isClosing = true
    isReading = false
    let open = http2.owners
    flush()
    for call in open { cancel(call) }
    closeWhenSent(by: .now() + .seconds(1))
  }

  func end(_ status: GRPCStatus) {
    isClosing = true
    let open = http2.owners
    for call in open { cancel(call) }
    http2.stop(ConnectionError(.noError, status.message))
  }

  /// What is on its way to this server is still taken, until the client knows or `shutdownTimeout` is over.
  func beginShutdown() {
    guard !isClosing, case .no = http2.closing else { return }
    endHandshakeDelay()
    http2.beginShutdown()
    scheduleFlush()
    timer?.cancel()
    timer = eventLoop.assumeIsolated().scheduleTask(in: limits.shutdownTimeout) { self.goAway() }
  }

  /// A client that said nothing yet gets no more time, nor one that didn't answer the PING: what comes from it
  /// now, it knows to be unprocessed.
  private func goAway() {
    guard !isClosing else { return }
    if http2.isAwaitingPreface {
      context?.close(promise: nil)
    } else {
      http2.goAway()
      flush()
    }
  }

  /// Tells each open call, save those whose client hasn't taken their messages yet: they end with the
  /// connection.
  func closeNow() {
    guard !isClosing, !http2.isAwaitingPreface else {
      context?.close(promise: nil)
      return
    }
    isClosing = true
    let status = GRPCStatus(.unavailable, "the server is shutting down")
    for call in http2.owners where !call.isEnded && bufferedBytes(of: call) == 0 {
      abort(call, status)
    }
    end(status)
    flush()
    closeWhenSent(by: .now() + .seconds(1))
  }

  func closeIfDone() {
    guard http2.hasGoneAway, http2.streams.count == 0, http2.outbound.readableBytes == 0, !isClosing else {
      return
    }
    closeWhenSent(by: .distantFuture)
  }

  /// Ends this side once the socket took what was written. What the client still sends is read until it closes
  /// too, or its side has acknowledged all: closing on it would discard what it hasn't got yet (RST).
  private func closeWhenSent(by end: NIODeadline) {
    guard let context else { return }
    isClosing = true
    context.writeAndFlush(wrapOutboundOut(ByteBuffer())).assumeIsolated().whenSuccess { _ in
      context.close(mode: .output, promise: nil)
    }
    linger(until: end)
  }

  /// Most clients close when they hear of the end, and this isn't needed.
  private func linger(until end: NIODeadline) {
    timer?.cancel()
    timer = eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(50)) {
      guard let context = self.context else { return }
      guard NIODeadline.now() < end, let socket = context.channel as? any SocketOptionProvider else {
        context.close(promise: nil)
        return
      }
      socket.getTCPInfo().assumeIsolated().whenComplete { info in
        switch (try? info.get()).map({ Int($0.tcpi_state) }) {
        case TCP_ESTABLISHED, TCP_FIN_WAIT1: self.linger(until: end)
        // A moment more for the client itself to take it.
        default: self.linger(until: min(end, .now()))
        }
      }
    }
  }
}
