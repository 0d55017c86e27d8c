/// How a member issues tokens and hashes passwords. Users and roles are data, and are managed through the API.
package struct AuthConfiguration: Hashable, Sendable {
  package enum Token: Hashable, Sendable {
    case simple
    case jwt(JWT)
  }

  /// At least one of the two files is given. With only a public key, a member verifies tokens and issues none.
  package struct JWT: Hashable, Sendable {
    /// The algorithms of RFC 7518 and RFC 8037.
    package enum Method: String, Hashable, Sendable, CaseIterable {
      case hs256 = "HS256", hs384 = "HS384", hs512 = "HS512"
      case rs256 = "RS256", rs384 = "RS384", rs512 = "RS512"
      case ps256 = "PS256", ps384 = "PS384", ps512 = "PS512"
      case es256 = "ES256", es384 = "ES384", es512 = "ES512"
      case edDSA = "EdDSA"
    }

    package var method: Method
    /// For the HS methods, this file holds the shared secret.
    package var privateKeyFile: String?
    package var publicKeyFile: String?

    package init(method: Method, privateKeyFile: String?, publicKeyFile: String?) {
      self.method = method
      self.privateKeyFile = privateKeyFile
      self.publicKeyFile = publicKeyFile
    }
  }

  package var token = Token.simple
  package var tokenTTL = Duration.seconds(300)
  /// From 4 to 31.
  package var bcryptCost = 10

  package init() {}
}
