internal import Auth

/// What a token says, once its signature has been verified.
struct TokenClaims: Hashable, Sendable {
  let user: AuthName
  /// The auth revision at which the password was checked.
  let revision: UInt64
  /// The last second, since 1970, in which the token is valid.
  var validThrough: Int64
}
