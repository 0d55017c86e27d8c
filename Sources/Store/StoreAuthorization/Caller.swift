/// Who made a request, as the member that received it has established.
package enum Caller: Hashable, Sendable {
  /// A client without credentials.
  case anonymous
  /// A member itself. Its commands pass every check.
  case system
  /// The holder of a token that was issued at this auth revision. The token is void once the user's password has
  /// changed, the user has been deleted or authentication has been disabled.
  case user(AuthName, revision: UInt64)
  /// The holder of a verified client certificate with this common name.
  case certificate(AuthName)

  package var name: AuthName? {
    switch self {
    case .anonymous, .system: nil
    case .user(let name, _), .certificate(let name): name
    }
  }
}
