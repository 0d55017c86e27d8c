/// A change of `AuthState`, as the replicated log holds it. Passwords arrive already hashed.
package enum AuthCommand: Hashable, Sendable {
  case enable
  case disable
  /// A user whose `password` is nil can never have one, and authenticates by certificate only.
  case addUser(AuthName, password: Secret?)
  case deleteUser(AuthName)
  case changePassword(AuthName, password: Secret)
  case grantRole(user: AuthName, role: AuthName)
  case revokeRole(user: AuthName, role: AuthName)
  case addRole(AuthName)
  case deleteRole(AuthName)
  case grantPermission(role: AuthName, Permission)
  case revokePermission(role: AuthName, key: [UInt8], end: [UInt8])
  /// Has no effect unless the key has the next number, so that of several members' proposals only one counts.
  case addTokenKey(TokenKey)
}

/// Bytes that must not reach a log: neither interpolation nor reflection shows them.
package struct Secret: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
  package let bytes: [UInt8]

  package init(_ bytes: [UInt8]) {
    self.bytes = bytes
  }

  package var description: String { "<redacted>" }
  package var customMirror: Mirror { Mirror(self, children: []) }
}

/// A key that signs simple tokens. It is replicated, so that every member accepts the tokens of every other.
package struct TokenKey: Hashable, Sendable {
  /// Counts the keys of the cluster from 1.
  package let number: UInt64
  /// In seconds since 1970, by the clock of the member that proposed it.
  package let createdAt: Int64
  package let secret: Secret

  package init(number: UInt64, createdAt: Int64, secret: Secret) {
    self.number = number
    self.createdAt = createdAt
    self.secret = secret
  }
}
