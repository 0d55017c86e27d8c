package import KubeObject

/// Authenticates bearer tokens that another system has issued.
package protocol TokenAuthenticator: Sendable {
  /// Returns nil for a token that is not its own.
  ///
  /// - audiences: those that the caller accepts.
  func identity(
    of token: String, for audiences: [String], now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity?
}

/// The user of a valid token.
package struct TokenIdentity: Sendable {
  package var user: UserInfo
  /// The audiences that the token is valid for. Nil stands for those of the API server.
  package var audiences: [String]?
  /// The time until which this result may be cached, in seconds since 1970.
  package var expires: Int64
  /// For the audit event and the response of each request with this token, also while the result is cached.
  var annotations: [RequestNotes.Annotation] = []
  var warning: String?

  package init(user: UserInfo, audiences: [String]? = nil, expires: Int64 = .max) {
    self.user = user
    self.audiences = audiences
    self.expires = expires
  }
}

/// Why a credential does not authenticate anybody.
package enum CredentialError: Error, Sendable {
  case refused(String)
  /// A certificate has expired or is not valid yet. Its holder may be told so.
  case outOfDate(String)
  /// It cannot be checked at the moment.
  case unreadable(APIStatus)
}
