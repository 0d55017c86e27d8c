internal import HTTP2
internal import NIOCore

/// One request of a client and its answer.
///
/// `@unchecked Sendable`: the state belongs to `loop`.
final class ClientExchange: DeadlineHolder, @unchecked Sendable {
  let loop: any EventLoop
  let request: WebClientRequest
  /// Of HTTP/2.
  let stream = HTTP2StreamOwner()
  /// Nothing has come back, and nothing was processed: it may be sent again.
  private(set) var isUnprocessed = false
  private var waiter: CheckedContinuation<WebClientResponse, any Error>?
  private var waitingBody: WebBody?
  /// Once the head is told of, the reader alone keeps the body: one that lets go of it ends the exchange.
  private weak var readBody: WebBody?
  private var deadlines: Deadlines?
  let deadline: NIODeadline
  var deadlineIndex = -1
  private(set) var isOver = false
  /// Ends it on the connection.
  var onCancel: (() -> Void)?

  init(
    loop: any EventLoop, request: WebClientRequest, deadline: NIODeadline?,
    _ waiter: CheckedContinuation<WebClientResponse, any Error>
  ) {
    self.loop = loop
    self.request = request
    self.deadline = deadline ?? .distantFuture
    self.waiter = waiter
    waitingBody = WebBody(loop: loop)
  }

  var body: WebBody? { waitingBody ?? readBody }

  func startTimer(in deadlines: Deadlines) {
    guard !isOver else { return }
    self.deadlines = deadlines
    deadlines.add(self)
  }

  func deadlinePassed() { cancel(WebError.timeout) }

  func receive(status: Int, _ headers: WebHeaders, contentLength: Int?, tunnel: WebTunnel? = nil) {
    guard let waiting = waiter.take(), let body = waitingBody else { return }
    deadlines?.remove(self)
    body.onAbandon = { self.cancel(WebError.disconnected) }
    body.contentLength = contentLength
    waitingBody = nil
    readBody = body
    waiting.resume(returning: WebClientResponse(status: status, headers: headers, body: body, tunnel: tunnel))
  }

  func finish() {
    isOver = true
    deadlines?.remove(self)
    body?.finish()
    onCancel = nil
  }

  /// Told by the connection.
  func fail(_ error: any Error, isUnprocessed: Bool = false) {
    guard !isOver else { return }
    isOver = true
    self.isUnprocessed = isUnprocessed
    deadlines?.remove(self)
    onCancel = nil
    body?.fail(error as? WebError ?? .disconnected)
    waiter.take()?.resume(throwing: error)
  }

  /// Told by who asked.
  func cancel(_ error: any Error) {
    guard !isOver else { return }
    let end = onCancel.take()
    fail(error)
    end?()
  }
}

enum Reservation {
  case reserved, full, draining, closed
}

/// A client's connection, reached on its loop.
protocol ClientConnection: AnyObject, Sendable {
  var loop: any EventLoop { get }
  var isHTTP2: Bool { get }
  /// Keeps a place for one request. `start` must follow, also if the exchange is over by then.
  func reserve() -> Reservation
  func start(_ exchange: ClientExchange)
  func close()
}
