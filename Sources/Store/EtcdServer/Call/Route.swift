import EtcdAPI
import HTTP2
import Keyspace
import NIOCore
import StoreAuthentication
import StoreAuthorization

/// One method of the API: who may call it, and what handles it. `Services` enforces the former.
final class Route: Sendable {
  /// Who may call a method while authentication is enabled.
  enum Access: Sendable {
    case anyone
    /// A caller with valid credentials.
    case user
    /// Like `user`, for methods that also check permissions on keys. Their handler delivers the refusal, because
    /// etcd validates such a request first. `UnaryCall` never proposes, reads or responds for a refused call.
    case keys
    /// A user with the root role.
    case admin

    /// Returns the status that refuses the caller, if any.
    func refusal(of caller: Caller, in state: AuthState) -> GRPCStatus? {
      do throws(AuthError) {
        switch self {
        case .anyone: break
        case .user, .keys: try state.checkAuthenticated(caller)
        case .admin: try state.checkAdmin(caller)
        }
        return nil
      } catch {
        return GRPCStatus(error)
      }
    }
  }

  let rpc: RPC
  let access: Access
  /// Whether a learner serves it.
  let onLearner: Bool
  /// Whether a member serves it before it has caught up after its start. Other calls wait for that.
  let whileStarting: Bool
  /// How long such a call waits, if that differs from the timeout of requests.
  let startTimeout: TimeAmount?
  let isUnary: Bool
  /// Whether it opens watches, which fall silent without an error at a member that is behind.
  let isWatch: Bool
  let makeHandler: @Sendable (IncomingCall) -> any CallHandler

  private init(
    rpc: RPC, access: Access, onLearner: Bool, whileStarting: Bool, startTimeout: TimeAmount? = nil,
    isUnary: Bool, makeHandler: @escaping @Sendable (IncomingCall) -> any CallHandler
  ) {
    self.rpc = rpc
    self.access = access
    self.onLearner = onLearner
    self.whileStarting = whileStarting
    self.startTimeout = startTimeout
    self.isUnary = isUnary
    isWatch = rpc.path == RPC.Watch.watch.path
    self.makeHandler = makeHandler
  }

  static func unary(
    _ rpc: RPC, _ access: Access, onLearner: Bool = false, whileStarting: Bool = false,
    _ body: @escaping UnaryBody
  )
    -> Route
  {
    Route(rpc: rpc, access: access, onLearner: onLearner, whileStarting: whileStarting, isUnary: true) {
      UnaryCall($0, body)
    }
  }

  static func stream(
    _ rpc: RPC, _ access: Access, onLearner: Bool = false, whileStarting: Bool = false,
    startTimeout: TimeAmount? = nil, _ makeHandler: @escaping @Sendable (IncomingCall) -> any CallHandler
  ) -> Route {
    Route(
      rpc: rpc, access: access, onLearner: onLearner, whileStarting: whileStarting,
      startTimeout: startTimeout,
      isUnary: false, makeHandler: makeHandler)
  }

  /// Returns the status with which the member refuses this method to every caller, if it does.
  func refusal(by context: ServiceContext) -> GRPCStatus? {
    if !isUnary && context.streams.isEnded { return EtcdError.stopped }
    return !onLearner && context.isLearner ? EtcdError.notForLearner : nil
  }
}

/// A call that has been routed, with all that its handler needs.
struct IncomingCall {
  let call: any ServerCall
  /// For a handler that makes calls of its own.
  let services: Services
  let counters: MethodCounters
  var authorization: Authorization

  var context: ServiceContext { services.context }
  var caller: Caller { authorization.caller }
}

/// Who makes a call, and whether its route admits them, by this member's auth state at the last `update`.
///
/// That state may be stale. A handler that waits for the member to catch up, in order to read, must `update` after it.
struct Authorization: Sendable {
  let credentials: CallCredentials
  let access: Route.Access
  private(set) var caller = Caller.anonymous
  private(set) var refusal: GRPCStatus?

  init(_ credentials: CallCredentials, _ access: Route.Access, _ context: ServiceContext) {
    self.credentials = credentials
    self.access = access
    update(context)
  }

  /// Returns the refusal. A token that was valid when the call began does not expire during it.
  @discardableResult
  mutating func update(_ context: ServiceContext) -> GRPCStatus? {
    guard context.keyspace.isAuthEnabled else {
      (caller, refusal) = (.anonymous, nil)
      return nil
    }
    let state = context.authState
    if !state.isEnabled || caller == .anonymous || refusal != nil || access == .anyone {
      caller = context.authenticator.caller(for: credentials, in: state)
    }
    refusal = access.refusal(of: caller, in: state)
    return refusal
  }
}

extension ServerCall {
  /// A token takes precedence over a certificate. The certificate of a JSON proxy, which announces itself by
  /// `grpcgateway-accept`, says nothing about the proxy's clients.
  var credentials: CallCredentials {
    if let token = headers.first("token") ?? headers.first("authorization") {
      return .token(token.utf8.starts(with: "Bearer ".utf8) ? String(token.dropFirst(7)) : token)
    }
    guard let name = clientCommonName, headers.first("grpcgateway-accept") == nil else { return .none }
    return .commonName(name)
  }
}
