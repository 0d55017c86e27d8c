import EtcdAPI
import HTTP2
import NIOCore

/// One unary call over all its tries.
final class UnaryCall: PendingCall, CallReceiver, DeadlineHolder, MovableCall {
  private let client: LoopClient
  let rpc: RPC
  let message: ByteBuffer
  private let kind: RetryPolicy.Kind
  private let options: CallOptions
  private var done: ((Result<ByteBuffer, CallFailure>) -> Void)?
  private var tries = 0
  private var corruptRefusals = 0
  private var hasRenewedToken = false
  private var response: ByteBuffer?
  private var call: (any ClientCall)?
  private var lastFailure: CallFailure?
  private(set) var avoidedEndpoint: Int?
  private(set) var location: (endpoint: Int, connection: any ClientConnection)?
  /// The same read at another member. It does not cancel this one, and the call fails only if both do.
  private var hedge: UnaryCall?
  /// How many more hedges may follow one another.
  private var hedgesLeft: Int
  private(set) var deadline: NIODeadline
  private var isInGracePeriod = false
  var deadlineIndex = -1
  var isLongLived: Bool { false }

  init(
    _ client: LoopClient, rpc: RPC, message: ByteBuffer, kind: RetryPolicy.Kind,
    options: CallOptions = CallOptions(),
    done: @escaping (Result<ByteBuffer, CallFailure>) -> Void
  ) {
    self.client = client
    self.rpc = rpc
    self.message = message
    self.kind = kind
    self.options = options
    self.hedgesLeft = client.endpoints.count - 1
    self.done = done
    self.deadline = client.options.timeout.map { .now() + $0 } ?? .distantFuture
    client.deadlines.add(self)
  }

  func begin(on connection: any ClientConnection, endpoint: Int) {
    if done == nil { return }
    if options.cancellation?.isCancelled == true {
      // A write gets another try only if the last has surely done nothing.
      let status = GRPCStatus(.cancelled, "the caller has gone")
      return finish(.failure(CallFailure(status, isSurelyUndone: tries == 0 || kind == .write)))
    }
    location = (endpoint, connection)
    tries += 1
    let timeout = client.options.tellsTimeout && deadline < .distantFuture ? deadline - .now() : nil
    let call = connection.start(
      path: rpc.path, metadata: client.unaryMetadata, timeout: timeout, receiver: self)
    self.call = call
    call.sendLast(message)
  }

  func received(_ message: ByteBuffer) {
    response = message
  }

  func ended(_ status: GRPCStatus) {
    let endpoint = location?.endpoint
    (call, location) = (nil, nil)
    if done == nil { return }
    if status.code == .ok, let response {
      finish(.success(response))
    } else if status.code == .ok {
      failed(
        CallFailure(GRPCStatus(.internalError, "the response has no message"), isSurelyUndone: false),
        at: endpoint)
    } else {
      failed(CallFailure(status, isSurelyUndone: RetryPolicy.isSurelyUndone(status)), at: endpoint)
    }
  }

  func waits(after failure: CallFailure) -> Bool {
    if done == nil { return false }
    tries += 1
    lastFailure = failure
    if !client.isShutDown, case .retry = client.options.retries.decide(failure, kind: kind, tries: tries) {
      return true
    }
    finish(.failure(failure))
    return false
  }

  func move() {
    guard done != nil else { return }
    if kind == .read, hedge == nil, hedgesLeft > 0 {
      let hedge = UnaryCall(client, rpc: rpc, message: message, kind: kind, options: options) {
        if case .success = $0 { self.abort(with: $0) }
      }
      hedge.hedgesLeft = hedgesLeft - 1
      self.hedge = hedge
      client.dispatch(hedge)
    } else if kind == .write, options.isImpatient {
      // The stream stays open, because the write may well be applied sooner there than anywhere else.
      finish(
        .failure(CallFailure(GRPCStatus(.unavailable, "the member makes no progress"), isSurelyUndone: false))
      )
    }
  }

  func deadlinePassed() {
    guard done != nil else { return }
    if call != nil, !isInGracePeriod, client.options.gracePeriod > .zero {
      client.deadlines.remove(self)
      (deadline, isInGracePeriod) = (deadline + client.options.gracePeriod, true)
      return client.deadlines.add(self)
    }
    // Before the first try nothing was sent; after an unclear one the write may still happen.
    let undone = tries == 0 || (call == nil && lastFailure?.isSurelyUndone == true)
    let reason =
      lastFailure.map { "timed out waiting for a response; last error: \($0)" }
      ?? "timed out waiting for a response"
    abort(with: .failure(CallFailure(GRPCStatus(.deadlineExceeded, reason), isSurelyUndone: undone)))
  }

  private func abort(with result: Result<ByteBuffer, CallFailure>) {
    guard done != nil else { return }
    let running = call
    client.forget(self)
    finish(result)
    running?.cancel()
  }

  private func failed(_ failure: CallFailure, at endpoint: Int?) {
    lastFailure = failure
    response = nil
    // Tokens expire in normal operation, so even a call that may not be retried gets one new token.
    if !hasRenewedToken, failure.status.isUnprocessed,
      AuthorizedConnection.asksForNewToken(failure.status.message)
    {
      hasRenewedToken = true
      tries -= 1
      return client.dispatch(self)
    }
    avoidedEndpoint = endpoint
    client.skip(endpoint, after: failure.status)
    // A withdrawn member refuses at once, so the tries would be used up long before the deadline.
    if failure.isWithdrawal, deadline < .distantFuture {
      tries = min(tries, max(1, client.options.retries.maxTries - 1))
    }
    // One member may be fenced. If they all say so, the alarm holds for the cluster.
    if failure.status.code == .dataLoss { corruptRefusals += 1 }
    guard corruptRefusals < client.endpoints.count else { return finish(.failure(failure)) }
    switch client.options.retries.decide(failure, kind: kind, tries: tries) {
    case .fail:
      finish(.failure(failure))
    case .retry where isInGracePeriod:
      deadlinePassed()
    case .retry(let pause) where pause == .zero:
      client.dispatch(self)
    case .retry(let pause):
      client.eventLoop.assumeIsolated().scheduleTask(in: pause) { [client] in
        if self.done != nil { client.dispatch(self) }
      }
    }
  }

  private func finish(_ result: Result<ByteBuffer, CallFailure>) {
    guard let done else { return }
    self.done = nil
    client.deadlines.remove(self)
    if let hedge = hedge.take(), hedge.done != nil {
      guard case .success = result else {
        hedge.done = done
        return
      }
      hedge.abort(with: result)
    }
    done(result)
  }
}
