package import NIOCore

/// A call of a service by a client in the same process. It passes the same router as a call from the network,
/// and so the same checks.
///
/// It is confined to its event loop. The callbacks may run before `start` or `write` returns. It lives until it
/// has ended or is cancelled, and then drops them.
package final class InProcessCall: ServerCall {
  package let eventLoop: any EventLoop
  package let path: String
  package let headers: Headers
  package let deadline: NIODeadline?
  package let remoteAddress: SocketAddress?
  package let clientCommonName: String?
  package private(set) var isEnded = false

  package var onMessage: ((ByteBuffer) -> Void)?
  /// It runs once, unless the client cancels.
  package var onEnd: ((GRPCStatus) -> Void)?
  /// The service asks the client to stop writing, or to go on.
  package var onPause: ((Bool) -> Void)?
  /// The bytes of messages that the client has not passed on yet. It calls `resume` when they have become few.
  package var backlog: (() -> Int)?

  private var handler: (any CallHandler)?
  private var timer: Scheduled<Void>?

  package init(
    path: String, headers: Headers = Headers(), on eventLoop: any EventLoop, deadline: NIODeadline? = nil,
    remoteAddress: SocketAddress? = nil, clientCommonName: String? = nil
  ) {
    self.path = path
    self.headers = headers
    self.eventLoop = eventLoop
    self.deadline = deadline
    self.remoteAddress = remoteAddress
    self.clientCommonName = clientCommonName
  }

  /// Parses the value of a `grpc-timeout` header.
  package static func timeout(from text: String) -> TimeAmount? {
    try? GRPCTimeout.parse(text).get()
  }

  // MARK: The client's side

  /// - Parameter route: Returns the handler, as ``CallRouter/handler(for:)`` does.
  package func start(_ route: (any ServerCall) -> (any CallHandler)?) {
    guard let handler = route(self) else {
      return finish(GRPCStatus(.unimplemented, "unknown method \(path)"))
    }
    guard !isEnded else { return }
    self.handler = handler
    guard let deadline else { return }
    timer = eventLoop.assumeIsolated().scheduleTask(deadline: deadline) {
      let handler = self.handler
      self.finish(GRPCStatus(.deadlineExceeded, "context deadline exceeded"))
      handler?.cancelled()
    }
  }

  package func write(_ message: ByteBuffer) {
    handler?.received(message)
  }

  package func endWriting() {
    handler?.receivedEnd()
  }

  package func resume() {
    handler?.writable()
  }

  package func cancel() {
    let handler = handler
    end()
    handler?.cancelled()
  }

  // MARK: The service's side

  package var bufferedBytes: Int { backlog?() ?? 0 }

  package func send(_ message: ByteBuffer) {
    onMessage?(message)
  }

  package func finish(_ status: GRPCStatus) {
    let onEnd = onEnd
    end()
    onEnd?(status)
  }

  package func finish(with message: ByteBuffer) {
    send(message)
    finish(.ok)
  }

  package func setReceivingPaused(_ isPaused: Bool) {
    onPause?(isPaused)
  }

  private func end() {
    isEnded = true
    handler = nil
    timer.take()?.cancel()
    (onMessage, onEnd, onPause, backlog) = (nil, nil, nil, nil)
  }
}
