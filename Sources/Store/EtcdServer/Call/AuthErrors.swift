package import HTTP2
import StoreAuthentication
package import StoreAuthorization

extension GRPCStatus {
  /// Clients compare these texts with etcd's.
  package init(_ error: AuthError) {
    let (code, text): (Code, String) =
      switch error {
      case .rootUserMissing: (.failedPrecondition, "etcdserver: root user does not exist")
      case .rootRoleMissing: (.failedPrecondition, "etcdserver: root user does not have root role")
      case .userEmpty: (.invalidArgument, "etcdserver: user name is empty")
      case .userExists: (.failedPrecondition, "etcdserver: user name already exists")
      case .userNotFound: (.failedPrecondition, "etcdserver: user name not found")
      case .roleEmpty: (.invalidArgument, "etcdserver: role name is empty")
      case .roleExists: (.failedPrecondition, "etcdserver: role name already exists")
      case .roleNotFound: (.failedPrecondition, "etcdserver: role name not found")
      case .roleNotGranted: (.failedPrecondition, "etcdserver: role is not granted to the user")
      case .permissionNotGiven: (.invalidArgument, "etcdserver: permission not given")
      case .permissionNotGranted: (.failedPrecondition, "etcdserver: permission is not granted to the role")
      case .permissionDenied: (.permissionDenied, "etcdserver: permission denied")
      case .invalidManagement: (.invalidArgument, "etcdserver: invalid auth management")
      case .notEnabled: (.failedPrecondition, "etcdserver: authentication is not enabled")
      case .authenticationFailed:
        (.invalidArgument, "etcdserver: authentication failed, invalid user ID or password")
      case .noPasswordUser: (.unknown, "auth: authentication failed, password was given for no password user")
      case .invalidToken: (.unauthenticated, "etcdserver: invalid auth token")
      case .tooLarge:
        (
          .resourceExhausted,
          "etcdserver: users and roles would exceed \(AuthState.maxEncodedBytes >> 20) MiB; delete unused ones"
        )
      }
    self.init(code, text)
  }

  init(_ error: PasswordError) {
    switch error {
    case .tooLong: self.init(.unknown, "bcrypt: password length exceeds 72 bytes")
    case .containsNUL: self.init(.invalidArgument, "etcdserver: a password must not contain a NUL byte")
    case .hashingFailed:
      self.init(.internalError, "cannot hash the password; check that this member's libcrypt supports bcrypt")
    }
  }
}
