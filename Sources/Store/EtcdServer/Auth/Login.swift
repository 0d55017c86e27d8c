import EtcdAPI
import HTTP2
import Keyspace
import Logging
import NIOCore
import StoreAuthentication
import StoreAuthorization
import Synchronization

/// One `Auth/Authenticate` call for a user who has a password. It writes to the log only if a new token key is due.
struct Login: Sendable {
  private enum Verdict {
    case right
    case wrong(startsThrottling: Bool)
    /// The source has become throttled while this attempt was queued.
    case needsTurn
  }

  private let user: AuthName
  private let password: Secret
  private let hash: Secret
  /// The revision at which `hash` was read. If the password changes meanwhile, the token is void from the start.
  private let revision: UInt64
  private let host: String

  static let authenticate: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_AuthenticateRequest = try parse(message)
    let name = AuthName(request.name)
    // The queue keeps a password even after its call is cancelled, so only the part that counts goes into it.
    let password = Secret(Array(request.password.utf8.prefix(Bcrypt.maxPasswordBytes)))
    try call.confirmRead { call throws(GRPCStatus) in
      let state = call.context.authState
      // A client that has a user name takes this error to mean that it needs no token.
      guard state.isEnabled else { throw GRPCStatus(AuthError.notEnabled) }
      // An unknown name is not logged, because it may be a password typed into the wrong field.
      guard let user = state.users[name] else { throw GRPCStatus(AuthError.authenticationFailed) }
      guard let hash = user.password else { throw GRPCStatus(AuthError.noPasswordUser) }
      let host = call.remoteAddress?.ipAddress ?? "local"
      Login(user: name, password: password, hash: hash, revision: state.revision, host: host).awaitTurn(call)
    }
  }

  private var source: LoginThrottle.Source { LoginThrottle.Source(host: host, user: user) }

  private func awaitTurn(_ call: UnaryCall) {
    let (now, limit) = (Duration.nanoseconds(call.eventLoop.now.uptimeNanoseconds), Duration(call.timeout))
    let (delay, hasTurn) = call.context.passwords.throttle.withLock {
      ($0.delay(for: source, now: now, limit: limit), $0.isThrottled(source))
    }
    guard let delay else { return call.fail(EtcdError.tooManyRequests) }
    guard delay > .zero else { return verify(call, hasTurn: hasTurn) }
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    call.eventLoop.scheduleTask(in: TimeAmount(delay)) {
      if bound.value.isOpen { verify(bound.value, hasTurn: true) }
    }
  }

  /// The throttle is consulted and updated on the pool, or guesses that are sent all at once would all pass it.
  private func verify(_ call: UnaryCall, hasTurn: Bool) {
    let (hasher, queue) = (call.context.authenticator.options.passwords, call.context.passwords)
    queue.run(for: call) { () -> Verdict in
      guard hasTurn || !queue.throttle.withLock({ $0.isThrottled(source) }) else { return .needsTurn }
      guard hasher.verify(password, against: hash) else {
        return .wrong(startsThrottling: queue.throttle.withLock { $0.recordFailure(of: source) })
      }
      queue.throttle.withLock { $0.recordSuccess(of: source) }
      return .right
    } then: { call, verdict in
      switch verdict {
      case .right: issueToken(call)
      case .wrong(let startsThrottling): refuse(call, isThrottled: startsThrottling)
      case .needsTurn: if call.isOpen { awaitTurn(call) }
      }
    }
  }

  private func refuse(_ call: UnaryCall, isThrottled: Bool) {
    call.context.logger.log(
      level: isThrottled ? .warning : .info,
      isThrottled
        ? "repeated wrong passwords; slowing down this client's logins. Check its credentials"
        : "wrong password",
      metadata: ["event": "login-failed", "user": "\(user.text.debugDescription)", "client": "\(host)"])
    call.fail(GRPCStatus(AuthError.authenticationFailed))
  }

  private func issueToken(_ call: UnaryCall) {
    guard call.isOpen else { return }
    let context = call.context
    switch context.authenticator.issueToken(for: user, revision: revision, in: context.authState) {
    case .token(let token):
      var response = Etcdserverpb_AuthenticateResponse()
      response.header = context.header().message
      response.token = token
      do { call.respond(try serialize(response)) } catch { call.fail(error) }
    case .needsKey(let key):
      // Afterwards there is a fresh key: this one, or one that another member proposed at the same time.
      call.replicate(.asUser(.system, .auth(.addTokenKey(key)))) { call, _, _ in issueToken(call) }
    case .verifiesOnly:
      call.fail(GRPCStatus(.unknown, "auth: token signing attempted with verify-only key"))
    }
  }
}
