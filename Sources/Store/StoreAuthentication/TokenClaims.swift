internal import StoreAuthorization

/// What a token says, once its signature has been verified.
struct TokenClaims: Hashable, Sendable {
  let user: AuthName
  /// The auth revision at which the password was checked.
  let revision: UInt64
  /// The last second, since 1970, in which the token is valid.
  var validThrough: Int64
  /// The key that signed a simple token.
  var key: TokenKey?

  /// Whether `state` can be the one that issued the token, or a successor of it.
  ///
  /// An earlier state may hold a former user of the same name, and a password change in it would not void the token.
  /// Keys and revisions are numbered afresh after a downgrade. A token may outlive its key by being used.
  func belongs(to state: AuthState) -> Bool {
    guard revision <= state.revision else { return false }
    guard let key else { return true }
    return state.tokenKeys.contains(key) || key.number < state.tokenKeys.first?.number ?? 0
  }
}
