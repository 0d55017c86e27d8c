import EtcdAPI
import HTTP2
import NIOCore
import SwiftProtobuf

/// The token of one `LoopClient`. Calls wait here while it is fetched.
///
/// Invariants: at most one Authenticate call is under way, however many calls find the token stale, and calls
/// only wait while one is under way or scheduled.
final class Login {
  private enum State {
    case unknown
    case authenticating
    /// The token is nil if the cluster has authentication disabled.
    case known(token: String?)
  }

  /// Each attempt with a wrong password costs a member a bcrypt hash.
  private static let pauseAfterFailure = TimeAmount.seconds(1)

  private let credentials: Credentials
  private var state = State.unknown
  private var waiting: [any PendingCall] = []

  init(_ credentials: Credentials) {
    self.credentials = credentials
  }

  /// Returns whether the call has to wait for a token. It is then dispatched again.
  func holds(_ pending: any PendingCall, of client: LoopClient) -> Bool {
    if case .known = state { return false }
    if Self.isAuthenticate(pending) { return false }
    waiting.append(pending)
    if case .unknown = state { authenticate(client) }
    return true
  }

  /// Returns the connection as one whose calls carry the token.
  func authorizing(_ connection: any ClientConnection, for pending: any PendingCall)
    -> any ClientConnection
  {
    guard case .known(let token) = state, !Self.isAuthenticate(pending) else { return connection }
    return AuthorizedConnection(connection, token: token, login: self)
  }

  /// A member has refused this token. A newer one may be here already.
  func discard(_ token: String?) {
    if case .known(token) = state { state = .unknown }
  }

  func forget(_ pending: any PendingCall) {
    waiting.removeAll { $0 === pending }
  }

  func takeWaiting() -> [any PendingCall] {
    defer { waiting = [] }
    return waiting
  }

  private static func isAuthenticate(_ pending: any PendingCall) -> Bool {
    (pending as? UnaryCall)?.rpc.path == RPC.Auth.authenticate.path
  }

  private func authenticate(_ client: LoopClient) {
    state = .authenticating
    let request = Etcdserverpb_AuthenticateRequest.with {
      $0.name = credentials.user
      $0.password = credentials.password
    }
    client.call(RPC.Auth.authenticate, ProtobufBytes.encode(request), kind: .read) { [self] result in
      do throws(CallFailure) {
        state = .known(
          token: try ProtobufBytes.decode(Etcdserverpb_AuthenticateResponse.self, result.get()).token)
      } catch {
        guard error.status.message == "etcdserver: authentication is not enabled" else {
          return failed(error, client)
        }
        state = .known(token: nil)
      }
      for pending in takeWaiting() { client.dispatch(pending) }
    }
  }

  private func failed(_ failure: CallFailure, _ client: LoopClient) {
    var status = failure.status
    if status.code == .deadlineExceeded { status.code = .unavailable }
    let patient = takeWaiting().filter { $0.waits(after: CallFailure(status, isSurelyUndone: true)) }
    waiting += patient
    guard !waiting.isEmpty else {
      state = .unknown
      return
    }
    client.eventLoop.assumeIsolated().scheduleTask(in: Self.pauseAfterFailure) { [self] in
      state = .unknown
      for pending in takeWaiting() { client.dispatch(pending) }
    }
  }
}
