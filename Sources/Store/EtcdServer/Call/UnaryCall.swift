import Bytes
import Failpoints
import HTTP2
import Keyspace
import Member
import MetricTypes
import NIOCore
import NIOPosix
import StoreAuthorization

/// What a unary method does with its request: it answers the call, now or later, or throws the status to
/// answer with.
typealias UnaryBody = @Sendable (UnaryCall, ByteBuffer) throws(GRPCStatus) -> Void

/// One unary call: takes one message, answers once. It lives on its connection's event loop.
final class UnaryCall: CallHandler {
  let context: ServiceContext
  let eventLoop: any EventLoop
  /// nil once it is answered or gone, so that neither keeps the other alive.
  private var call: (any ServerCall)?
  private var body: UnaryBody?
  private var requestBytes = 0
  private let counters: MethodCounters
  private let start: NIODeadline
  private var authorization: Authorization

  init(_ incoming: IncomingCall, _ body: @escaping UnaryBody) {
    call = incoming.call
    context = incoming.context
    counters = incoming.counters
    authorization = incoming.authorization
    eventLoop = incoming.call.eventLoop
    start = eventLoop.now
    self.body = body
  }

  /// Anonymous while authentication is disabled.
  var caller: Caller { authorization.caller }
  var isAnonymous: Bool { if case .anonymous = authorization.caller { true } else { false } }
  var deadline: NIODeadline? { call?.deadline }
  var remoteAddress: SocketAddress? { call?.remoteAddress }

  func received(_ message: ByteBuffer) {
    guard let body else {
      return fail(GRPCStatus(.internalError, "unary call received more than one request message"))
    }
    self.body = nil
    Failpoints.reach(.requestTaken)
    requestBytes = message.readableBytes
    if let refusal = authorization.refusal, requestBytes > context.limits.maxUnauthenticatedBytes {
      return fail(requestBytes > context.limits.maxRequestBytes ? EtcdError.requestTooLarge : refusal)
    }
    do throws(GRPCStatus) {
      try body(self, message)
    } catch {
      fail(error)
    }
  }

  func receivedEnd() {
    if body != nil { fail(GRPCStatus(.internalError, "unary call received no request message")) }
  }

  func writable() {}

  func cancelled() {
    guard call != nil else { return }
    call = nil
    body = nil
    counters.count(.cancelled, after: eventLoop.now - start)
  }

  var isOpen: Bool { call != nil }

  func respond(_ message: ByteBuffer) {
    respond { $0.finish(with: message) }
  }

  /// Responds with the `size` bytes that `write` makes.
  func respond(size: Int, _ write: (inout WireWriter) -> Void) {
    respond { $0.finish(size: size, write) }
  }

  private func respond(by finish: (any ServerCall) -> Void) {
    if let refusal = authorization.refusal { return fail(refusal) }
    guard let call else { return }
    self.call = nil
    counters.count(.ok, after: eventLoop.now - start)
    Failpoints.reach(.requestBeforeAnswer)
    finish(call)
    Failpoints.reach(.requestAnswered)
  }

  func fail(_ status: GRPCStatus) {
    guard let call else { return }
    self.call = nil
    counters.count(status.code, after: eventLoop.now - start)
    call.finish(status)
  }

  /// The time that is left for it.
  var timeout: TimeAmount {
    let limit = context.limits.requestTimeout
    guard let deadline else { return limit }
    return max(.nanoseconds(1), min(limit, deadline - eventLoop.now))
  }
}

extension UnaryCall {
  /// Proposes `command` and answers with what `encode` makes of its outcome.
  @inline(__always)
  func propose(
    _ command: Command,
    encode: @escaping @Sendable (CommandResult, Header) throws(GRPCStatus) -> ByteBuffer
  ) {
    submit(command) { call, result, header throws(GRPCStatus) in call.respond(try encode(result, header)) }
  }

  /// Proposes `command`, and leaves the response to `applied` unless the command fails.
  func submit(
    _ command: Command,
    applied: @escaping @Sendable (UnaryCall, CommandResult, Header) throws(GRPCStatus) -> Void
  ) {
    guard admits(cost: Quota.cost(of: command)) else { return }
    replicate(isAnonymous ? command : .asUser(caller, command), retriesAsUser: isAnonymous, applied: applied)
  }

  /// Returns whether the call may propose a command of this cost for the quota. If not, the call fails.
  func admits(cost: Int) -> Bool {
    if requestBytes > context.limits.maxRequestBytes {
      fail(EtcdError.requestTooLarge)
    } else if let refusal = authorization.refusal {
      fail(refusal)
    } else {
      return context.quota.admit(cost: cost, for: self)
    }
    return false
  }

  /// Proposes `command` as it is, without the checks of `submit`.
  func replicate(
    _ command: Command, retriesAsUser: Bool = false,
    applied: @escaping @Sendable (UnaryCall, CommandResult, Header) throws(GRPCStatus) -> Void
  ) {
    do {
      let encoded = try CommandCodec.encode(command)
      assert((try? CommandCodec.decode(encoded)) == command, "a command does not decode to itself")
      replicate(encoded: encoded, retriesAsUser: retriesAsUser, applied: applied)
    } catch {
      fail(GRPCStatus(error))
    }
  }

  func replicate(
    encoded command: [UInt8], retriesAsUser: Bool,
    applied: @escaping @Sendable (UnaryCall, CommandResult, Header) throws(GRPCStatus) -> Void
  ) {
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    context.member.propose(encoded: command, timeout: timeout, on: eventLoop) { outcome in
      let call = bound.value
      switch outcome {
      case .failure(let error): call.fail(GRPCStatus(error))
      case .success(let outcome):
        do throws(GRPCStatus) {
          switch outcome.result {
          case .failure(.auth(.userEmpty)) where retriesAsUser && call.isOpen:
            // Authentication may have been enabled after this member ignored the call's credentials.
            if let refusal = call.authorization.update(call.context) { throw refusal }
            guard !call.isAnonymous, let command = try? CommandCodec.decode(command) else {
              throw GRPCStatus(AuthError.userEmpty)
            }
            call.submit(command, applied: applied)
          case .failure(let error): throw GRPCStatus(error)
          case .success(let result):
            try applied(call, result, call.context.header(revision: outcome.revision))
          }
        } catch {
          call.fail(error)
        }
      }
    }
    Failpoints.reach(.requestProposed)
  }

  /// Runs `read` once this member's keyspace may be read: at once when `serializable`.
  func confirmRead(
    serializable: Bool = false, _ read: @escaping @Sendable (UnaryCall) throws(GRPCStatus) -> Void
  ) throws(GRPCStatus) {
    if let refusal = authorization.refusal { throw refusal }
    if serializable { return try read(self) }
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    context.member.confirmRead(timeout: timeout, on: eventLoop) { result in
      let call = bound.value
      guard call.isOpen else { return }
      switch result {
      case .failure(let error): call.fail(GRPCStatus(error))
      case .success:
        Failpoints.reach(.readConfirmed)
        do throws(GRPCStatus) {
          if let refusal = call.authorization.update(call.context) { throw refusal }
          try read(call)
        } catch {
          call.fail(error)
        }
      }
    }
  }

  /// Runs `work`, which may block, on `pool` (nil: that of large reads), and answers with what it gives.
  func respondFromPool(
    _ pool: (any BlockingPool)? = nil, work: @escaping @Sendable () -> Result<ByteBuffer, GRPCStatus>
  ) {
    respondInPartsFromPool(pool) { work().map { [$0] } }
  }

  /// The same, for a response that is the concatenation of what `work` gives.
  func respondInPartsFromPool(
    _ pool: (any BlockingPool)? = nil, work: @escaping @Sendable () -> Result<[ByteBuffer], GRPCStatus>
  ) {
    let metrics = context.metrics
    guard metrics.largeReads.enter(limit: context.limits.maxLargeReads) else {
      return fail(EtcdError.tooManyRequests)
    }
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    let loop = eventLoop
    (pool ?? context.pools.reads).submit { state in
      let result: Result<[ByteBuffer], GRPCStatus> =
        if case .active = state { work() } else { .failure(EtcdError.stopped) }
      metrics.largeReads.leave()
      loop.execute {
        switch result {
        case .success(let parts) where parts.count == 1: bound.value.respond(parts[0])
        case .success(let parts): bound.value.respond { $0.finish(withParts: parts) }
        case .failure(let status): bound.value.fail(status)
        }
      }
    }
  }

  /// An outcome of another command than the one proposed: a fault of ours.
  static func mismatch(_ result: CommandResult) -> GRPCStatus {
    GRPCStatus(.internalError, "the keyspace returned a result for a different command")
  }
}

/// Ends a call that is refused before its first message.
final class RefusedCall: CallHandler {
  init(_ call: any ServerCall, _ counters: MethodCounters, _ status: GRPCStatus) {
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    call.eventLoop.execute {
      counters.count(status.code)
      bound.value.finish(status)
    }
  }

  func received(_ message: ByteBuffer) {}
  func receivedEnd() {}
  func writable() {}
  func cancelled() {}
}
