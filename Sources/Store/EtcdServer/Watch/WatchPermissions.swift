import Auth
import Authentication
import HTTP2
import Keyspace

/// Decides which ranges one watch stream may watch. Refusals are returned as the `cancel_reason` that etcd sends.
struct WatchPermissions {
  private let credentials: CallCredentials
  /// Whom the open watches belong to. They outlast the expiry of the token, but not its revocation.
  private var owner = Caller.anonymous

  init(_ credentials: CallCredentials) {
    self.credentials = credentials
  }

  mutating func refusal(ofNew range: KeyRange, _ context: ServiceContext) -> String? {
    let state = context.authState
    let caller = context.authenticator.caller(for: credentials, in: state)
    if let refusal = Self.refusal(of: range, caller, state) { return refusal }
    owner = caller
    return nil
  }

  mutating func refusal(ofOpen range: KeyRange, in state: AuthState, _ context: ServiceContext) -> String? {
    // Credentials were not looked at while authentication was disabled.
    if owner == .anonymous { owner = context.authenticator.caller(for: credentials, in: state) }
    return Self.refusal(of: range, owner, state)
  }

  private static func refusal(of range: KeyRange, _ caller: Caller, _ state: AuthState) -> String? {
    do {
      try Permissions(state, caller: caller).check(.read, range)
      return nil
    } catch {
      let status = GRPCStatus(error)
      return "rpc error: code = \(status.code.prometheusName) desc = \(status.message)"
    }
  }
}
