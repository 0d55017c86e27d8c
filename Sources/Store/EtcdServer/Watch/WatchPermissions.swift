import HTTP2
import Keyspace
import StoreAuthentication
import StoreAuthorization

/// Decides which ranges one watch stream may watch. The stream outlasts the expiry of its token, which a client
/// cannot replace in it, but not the token's revocation.
struct WatchPermissions {
  private let credentials: CallCredentials
  private var caller: Caller

  init(_ authorization: Authorization) {
    credentials = authorization.credentials
    caller = authorization.caller
  }

  /// Returns the `cancel_reason` that etcd sends, or nil if the range may be watched.
  mutating func refusal(of range: KeyRange, in state: AuthState, _ context: ServiceContext) -> String? {
    // Credentials are not looked at while authentication is disabled.
    if caller == .anonymous { caller = context.authenticator.caller(for: credentials, in: state) }
    do {
      try Permissions(state, caller: caller).check(.read, range)
      return nil
    } catch {
      return GRPCStatus(error).goDescription
    }
  }
}
