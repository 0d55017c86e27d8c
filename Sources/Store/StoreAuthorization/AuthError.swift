/// Why a caller or an `AuthCommand` was refused. No case carries a name or a secret, so all are safe to log.
package enum AuthError: Error, Hashable, Sendable, CaseIterable {
  case rootUserMissing
  case rootRoleMissing
  /// The caller is anonymous, or the name of a new user is empty.
  case userEmpty
  case userExists
  case userNotFound
  case roleEmpty
  case roleExists
  case roleNotFound
  case roleNotGranted
  case permissionNotGiven
  case permissionNotGranted
  case permissionDenied
  /// The change would lock the administrator out, or the range of a permission is invalid.
  case invalidManagement
  case notEnabled
  case authenticationFailed
  case noPasswordUser
  case invalidToken
  /// The users and roles would exceed `AuthState.maxEncodedBytes`.
  case tooLarge
}
