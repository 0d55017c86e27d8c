internal import HTTP2
internal import NIOCore

/// How an answer's body goes.
enum ResponseFraming: Equatable {
  case none
  case length(Int)
  case stream
  case tunnel
}

/// A connection, as an exchange needs it. On the loop.
protocol ExchangeSink: AnyObject {
  func sendHead(_ exchange: ServerExchange, status: Int, _ headers: WebHeaders, _ framing: ResponseFraming)
  func sendBody(_ exchange: ServerExchange, _ bytes: ByteBuffer, last: Bool)
  func end(_ exchange: ServerExchange)
  /// The answer broke off: what was sent must not look whole.
  func abort(_ exchange: ServerExchange)
  /// Whether what was sent waits for the client.
  func isFull(_ exchange: ServerExchange) -> Bool
  /// The bytes of other responses that wait for the client.
  var queuedBytes: Int { get }
}

/// A request and its answer.
///
/// `@unchecked Sendable`: the state belongs to `loop`.
final class ServerExchange: LoopWriter, DeadlineHolder, @unchecked Sendable {
  /// How long a tunnel's handler may take to pass on the last bytes of a client that is gone.
  private static let tunnelDrainTimeout = TimeAmount.seconds(30)

  let loop: any EventLoop
  let body: WebBody
  let account: BufferAccount
  private let headBytes: Int
  private let isGet: Bool
  let isHead: Bool
  let acceptsGzip: Bool
  /// Of HTTP/2.
  let stream: HTTP2StreamOwner?
  /// nil once it is over.
  private var sink: (any ExchangeSink)?
  private var task: Task<Void, Never>?
  private var waiters: [CheckedContinuation<Void, any Error>] = []
  private let deadlines: Deadlines
  private(set) var deadline = NIODeadline.distantFuture
  var deadlineIndex = -1
  /// The answer for when the deadline has passed.
  private var late: (() -> WebResponse)?

  /// - Parameter body: Where the client's bytes go: the request's body, or a tunnel's.
  init(
    _ request: WebRequest, body: WebBody, loop: any EventLoop, sink: any ExchangeSink,
    stream: HTTP2StreamOwner?,
    info: ServerConnectionInfo
  ) {
    deadlines = info.deadlines
    account = info.account
    self.loop = loop
    self.sink = sink
    self.body = body
    self.stream = stream
    isGet = request.method == "GET"
    isHead = request.method == "HEAD"
    acceptsGzip = request.headers.has("accept-encoding", token: "gzip")
    let targetBytes =
      request.path.utf8.count + (request.query?.utf8.count ?? 0) + request.authority.utf8.count
    headBytes = request.headers.fields.reduce(targetBytes) {
      $0 + $1.name.utf8.count + $1.value.utf8.count + 32
    }
  }

  /// The memory that the request's head and its unread body take.
  var requestBytes: Int { headBytes + body.bufferedBytes }

  var isOver: Bool { sink == nil }

  // MARK: For the connection, on the loop

  func start(_ request: WebRequest, on executor: LoopTaskExecutor, _ handler: @escaping WebServer.Handler) {
    var request = request
    request.exchange = self
    task = Task(executorPreference: executor) { [self, request] in
      var response = await handler(request)
      if acceptsGzip, response.isCompressible, !Task.isCancelled {
        response = await Task.detached { [response] in response.compressed() }.value
      }
      guard case .full(let status, let headers, let bytes) = response, loop.inEventLoop else {
        return await answer(response)
      }
      sendFull(status, headers, bytes)
    }
  }

  /// The client is gone, or the server closes.
  func cancel(_ error: WebError) {
    guard sink != nil else { return }
    over(error)
    task?.cancel()
  }

  /// The client has closed a tunnel. That is its normal end, and what it sent before can still be read.
  func endTunnel() {
    body.finish()
    over(.disconnected)
    loop.scheduleTask(in: Self.tunnelDrainTimeout) { [weak self] in self?.task?.cancel() }
  }

  func expire(at deadline: NIODeadline, with late: @escaping () -> WebResponse) {
    clearDeadline()
    guard !isOver else { return }
    self.deadline = deadline
    self.late = late
    deadlines.add(self)
  }

  private func clearDeadline() {
    deadlines.remove(self)
    late = nil
  }

  /// The handler took too long: whatever it answers now goes nowhere.
  func deadlinePassed() {
    guard let response = late?() else { return }
    guard case .full(let status, let headers, let bytes) = response else {
      preconditionFailure("a response that replaces the handler's must not be a stream")
    }
    sendFull(status, headers, bytes)
    task?.cancel()
  }

  /// There is room again.
  func resume() {
    let waiting = waiters
    waiters = []
    for waiter in waiting { waiter.resume() }
  }

  private func over(_ error: WebError) {
    sink = nil
    clearDeadline()
    stream?.user = nil
    body.fail(error)
    let waiting = waiters
    waiters = []
    for waiter in waiting { waiter.resume(throwing: error) }
  }

  // MARK: For the request's task

  private func answer(_ response: WebResponse) async {
    switch response {
    case .full(let status, let headers, let bytes):
      loop.run { self.sendFull(status, headers, bytes) }
    case .stream(let status, let headers, let produce):
      loop.run { self.begin(status, headers, self.isHead ? .none : .stream) }
      guard !isHead else { return loop.run { self.finish() } }
      do {
        try await produce(self)
        loop.run { self.finish() }
      } catch {
        loop.run { self.breakOff() }
      }
    case .tunnel(let status, let headers, let carry):
      loop.run { self.begin(status, headers, .tunnel) }
      let tunnel = WebTunnel(reader: body, writer: self) { self.loop.run { self.finish() } }
      try? await carry(tunnel)
      loop.run { self.finish() }
    }
  }

  private func begin(_ status: Int, _ headers: WebHeaders, _ framing: ResponseFraming) {
    clearDeadline()
    sink?.sendHead(self, status: status, headers, framing)
  }

  private func sendFull(_ status: Int, _ headers: WebHeaders, _ bytes: [UInt8]) {
    guard let sink else { return }
    // Only a GET can be repeated safely. Clients of Kubernetes do so by themselves.
    if isGet, bytes.count > BufferAccount.allowance, account.isBacklogged(queuedBytes: sink.queuedBytes) {
      return sendFull(
        429, ["content-type": "text/plain; charset=utf-8", "retry-after": "1"],
        Array("Too many responses are waiting for their clients, please try again later.\n".utf8))
    }
    var headers = headers
    let hasBody = status >= 200 && status != 204 && status != 304
    if hasBody { headers["content-length"] = String(bytes.count) }
    guard hasBody, !isHead, !bytes.isEmpty else {
      sink.sendHead(self, status: status, headers, .none)
      return finish()
    }
    sink.sendHead(self, status: status, headers, .length(bytes.count))
    sink.sendBody(self, ByteBuffer(bytes: bytes), last: true)
    finish()
  }

  private func finish() {
    guard let sink else { return }
    sink.end(self)
    if self.sink != nil { over(.disconnected) }
  }

  private func breakOff() {
    guard let sink else { return }
    sink.abort(self)
    if self.sink != nil { over(.disconnected) }
  }

  var hasRoom: Bool { sink?.isFull(self) == false }

  func writeNow(_ bytes: ByteBuffer) {
    if bytes.readableBytes > 0 { sink?.sendBody(self, bytes, last: false) }
  }

  func write(_ bytes: [UInt8]) async throws {
    if loop.inEventLoop {
      guard let sink else { throw WebError.disconnected }
      if !bytes.isEmpty { sink.sendBody(self, ByteBuffer(bytes: bytes), last: false) }
      guard !isOver else { throw WebError.disconnected }
      guard sink.isFull(self) else { return }
    }
    let sent = loop.inEventLoop
    try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        loop.run { self.wait(continuation, sent ? [] : bytes) }
        // Whoever cancelled the task before there was a waiter found none.
        if Task.isCancelled { leave() }
      }
    } onCancel: {
      leave()
    }
  }

  private func leave() {
    loop.execute {
      let waiting = self.waiters
      self.waiters = []
      for waiter in waiting { waiter.resume(throwing: CancellationError()) }
    }
  }

  private func wait(_ continuation: CheckedContinuation<Void, any Error>, _ bytes: [UInt8]) {
    guard let sink else { return continuation.resume(throwing: WebError.disconnected) }
    if !bytes.isEmpty { sink.sendBody(self, ByteBuffer(bytes: bytes), last: false) }
    if self.sink != nil, sink.isFull(self) {
      waiters.append(continuation)
    } else {
      continuation.resume()
    }
  }
}
