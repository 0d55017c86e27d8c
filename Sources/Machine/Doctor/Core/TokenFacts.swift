internal import KubeObject

/// The join tokens of nodes and masters, without their secrets.
struct TokenFacts: Sendable {
  struct Token: Sendable {
    var id: String
    var created: Timestamp
  }

  /// Those of the tokens' Secrets.
  static let secretTypes = ["bootstrap.kubernetes.io/token", "tern.dev/master-token-v1"]

  var now: Timestamp
  var tokens: [Token] = []

  /// A late expiry may be what its owner wanted. A creation in the future cannot be, and the token outlives its
  /// time to live by as much.
  var findings: [Finding] {
    tokens.compactMap { token in
      FutureDate(token.created, at: now)?.finding(
        "clock", of: "the join token \(token.id)",
        otherwise: "it expires that much too late, so run `tern token delete \(token.id)`")
    }
  }
}

extension TokenFacts.Token {
  /// Fails for a token that never expires, to which no clock matters.
  init?(secret: JSONValue) {
    guard !secret.string(at: "data", "expiration").isEmpty, let id = secret.name.split(separator: "-").last,
      let created = Timestamp(rfc3339: secret.string(at: "metadata", "creationTimestamp"))
    else { return nil }
    self.init(id: String(id), created: created)
  }
}
