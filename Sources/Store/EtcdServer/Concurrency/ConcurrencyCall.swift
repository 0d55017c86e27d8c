import EtcdAPI
import HTTP2
import NIOCore
import SwiftProtobuf

/// One call of the Lock or Election service. It does its work as a client of the KV, Lease and Watch services,
/// in its caller's name, so it can do nothing that the caller could not do directly.
final class ConcurrencyCall: EndableStream {
  typealias Body = @Sendable (ConcurrencyCall, ByteBuffer) throws(GRPCStatus) -> Void

  private static let retryDelay = TimeAmount.milliseconds(100)

  /// It runs if the client cancels the call or its deadline passes.
  var onCancel: (() -> Void)?

  private let context: ServiceContext
  private let counters: MethodCounters
  private let services: Services
  private let authorization: Authorization
  private let eventLoop: any EventLoop
  private var call: (any ServerCall)?
  private var body: Body?
  private var openID: UInt64 = 0
  private var watch: InProcessCall?
  /// The writes that it has begun and that were not refused.
  private var writes = 0

  init(_ incoming: IncomingCall, _ body: @escaping Body) {
    call = incoming.call
    context = incoming.context
    counters = incoming.counters
    services = incoming.services
    authorization = incoming.authorization
    eventLoop = incoming.call.eventLoop
    self.body = body
    openID = context.streams.enter(
      self, on: eventLoop, requiresLeader: incoming.call.requiresLeader, followsCluster: true)
  }

  // MARK: The caller

  var isOpen: Bool { call != nil }

  func received(_ message: ByteBuffer) {
    do throws(GRPCStatus) {
      guard let body = body.take() else {
        throw GRPCStatus(.internalError, "the call received more than one request message")
      }
      guard isOpen else { return }
      try body(self, message)
    } catch {
      abandon(error)
    }
  }

  func receivedEnd() {
    if body != nil { end(GRPCStatus(.internalError, "the call received no request message")) }
  }

  func writable() {
    watch?.resume()
  }

  func cancelled() {
    abandon(GRPCStatus(.cancelled))
  }

  /// Ends the call because of its client.
  private func abandon(_ status: GRPCStatus) {
    let onCancel = onCancel
    end(status)
    onCancel?()
  }

  func end(_ status: GRPCStatus) {
    guard let call = call.take() else { return }
    onCancel = nil
    stopWatching()
    context.streams.leave(openID)
    counters.count(status.code)
    // After a refusal the client repeats the call by itself. Suppose that an unlock is repeated elsewhere, and its lease
    // locks again. The first deletion may still be on its way, and would then let a second client have the lock.
    call.finish(status.isUnprocessed && writes > 0 ? EtcdError.timedOut : status)
  }

  func send(_ response: some Message) {
    do throws(GRPCStatus) {
      call?.send(try serialize(response))
    } catch {
      end(error)
    }
  }

  func respond(_ response: some Message) {
    send(response)
    end(.ok)
  }

  // MARK: The other services

  private func attempt<Response: Message>(
    _ rpc: RPC, _ request: some Message, as type: Response.Type,
    completion: @escaping (Result<Response, GRPCStatus>) -> Void
  ) {
    let inner = InProcessCall(path: rpc.path, on: eventLoop)
    var response = ByteBuffer()
    inner.onMessage = { response = $0 }
    inner.onEnd = { [eventLoop] status in
      let result = Result { () throws(GRPCStatus) -> Response in
        guard status.code == .ok else { throw status }
        return try parse(response)
      }
      eventLoop.assumeIsolated().execute { completion(result) }
    }
    start(inner, with: [request])
  }

  /// Makes a unary call, whose failure ends this one. It goes on if this one is cancelled, so that its outcome
  /// is known.
  func request<Response: Message>(
    _ rpc: RPC, _ request: some Message, as type: Response.Type, then: @escaping (Response) -> Void
  ) {
    let write = rpc.path == RPC.KV.range.path ? 0 : 1
    writes += write
    attempt(rpc, request, as: type) { result in
      switch result {
      case .success(let response): then(response)
      case .failure(let status):
        if status.isUnprocessed { self.writes -= write }
        self.fail(status)
      }
    }
  }

  /// etcd reports all failures of these services as `UNKNOWN`. Here, those that tell a client to log in or to try
  /// another member keep their codes.
  private func fail(_ status: GRPCStatus) {
    let keepsCode = [.unauthenticated, .permissionDenied, .unavailable].contains(status.code)
    end(keepsCode ? status : GRPCStatus(.unknown, status.message))
  }

  func txn(_ txn: Etcdserverpb_TxnRequest, then: @escaping (Etcdserverpb_TxnResponse) -> Void) {
    request(RPC.KV.txn, txn, as: Etcdserverpb_TxnResponse.self, then: then)
  }

  /// Reads until it succeeds, so that a change of leader does not end a wait.
  func read(_ ranges: [Etcdserverpb_RangeRequest], then: @escaping (Etcdserverpb_TxnResponse) -> Void) {
    guard isOpen else { return }
    let txn = Etcdserverpb_TxnRequest.with { $0.success = ranges.map { .get($0) } }
    attempt(RPC.KV.txn, txn, as: Etcdserverpb_TxnResponse.self) { result in
      switch result {
      case .success(let response): if self.isOpen { then(response) }
      case .failure(let status) where status.code == .unavailable || status == EtcdError.tooManyRequests:
        self.retry { self.read(ranges, then: then) }
      case .failure(let status): self.fail(status)
      }
    }
  }

  /// Passes events to `onEvent` until that returns false, and then runs `next`. That also runs if the watch is
  /// lost, as by a compaction: it must read the keys again.
  func watch(
    _ requests: [Etcdserverpb_WatchCreateRequest],
    onEvent: @escaping (Mvccpb_Event, Etcdserverpb_ResponseHeader) -> Bool, then next: @escaping () -> Void
  ) {
    guard let call else { return }
    let inner = InProcessCall(path: RPC.Watch.watch.path, on: eventLoop)
    let lost = {
      self.stopWatching()
      self.retry(next)
    }
    inner.backlog = { call.bufferedBytes }
    inner.onEnd = { _ in lost() }
    inner.onMessage = { message in
      guard let response = try? parse(message, as: Etcdserverpb_WatchResponse.self), !response.canceled else {
        return lost()
      }
      guard response.events.contains(where: { !onEvent($0, response.header) }) else { return }
      self.stopWatching()
      self.eventLoop.assumeIsolated().execute(next)
    }
    watch = inner
    start(
      inner, with: requests.map { create in Etcdserverpb_WatchRequest.with { $0.createRequest = create } })
  }

  private func stopWatching() {
    guard let inner = watch.take() else { return }
    (inner.onMessage, inner.onEnd) = (nil, nil)
    // The Watch service may be in the middle of sending.
    eventLoop.assumeIsolated().execute { inner.cancel() }
  }

  private func retry(_ work: @escaping () -> Void) {
    guard isOpen else { return }
    eventLoop.assumeIsolated().scheduleTask(in: Self.retryDelay) { work() }
  }

  private func start(_ inner: InProcessCall, with requests: [some Message]) {
    services.onInnerCall?(inner)
    inner.start { services.handler(for: $0, as: authorization) }
    do throws(GRPCStatus) {
      for request in requests { inner.write(try serialize(request)) }
      inner.endWriting()
    } catch {
      end(error)
      inner.cancel()
    }
  }
}
