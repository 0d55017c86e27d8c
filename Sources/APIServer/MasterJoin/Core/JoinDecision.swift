internal import BootstrapTokens
package import KubeObject

/// What a server does about a `JoinRequest`.
package enum JoinDecision: Sendable, Equatable {
  /// The machine gets the keys once `write`, if there is one, has replaced the token's Secret at the resource
  /// version that it names. After a conflict the server decides again, so no two claims share a token.
  case admitMaster(name: String, tokenID: String, write: JSONValue?)
  /// Nothing speaks against the node's token. The node gets nothing here.
  case validNodeToken
  /// The cause and the remedy. It has no secret, and it is the same for a wrong secret as for a wrong ID.
  case refuse(String)

  /// A token whose secret the sender has proved to know, or else nothing.
  private enum Match {
    case master(MasterTokenSecret, stored: JSONValue)
    case node(BootstrapTokenSecret)
    case unknown
  }

  /// `secrets` are those of both kinds of token.
  package init(_ request: JoinRequest, secrets: [JSONValue], now: Timestamp) {
    let secrets = secrets.filter { !$0.hasValue(at: "metadata", "deletionTimestamp") }
    switch request {
    case .master(let tokens, let name, let claim):
      self = Self.decide(tokens.map { ($0.id, Self.match($0, in: secrets)) }, name, claim, now)
    case .arbiter(let token, let name, let claim):
      self = Self.decide([(token.id, Self.match(token, in: secrets))], name, claim, now, isArbiter: true)
    case .node(let token):
      let cause = Self.cause(ofNodeToken: Self.match(token, in: secrets), now)
      let remedy = "Run `sudo tern token create` on a master to get the command that joins a node."
      self = cause.map { .refuse("token \(token.id) \($0). \(remedy)") } ?? .validNodeToken
    }
  }

  /// Compares with every Secret, so that the time taken does not say whether the ID exists.
  private static func match(_ token: BootstrapToken, in secrets: [JSONValue]) -> Match {
    var match = Match.unknown
    for stored in secrets {
      if let master = MasterTokenSecret(secret: stored), master.matches(token) {
        match = .master(master, stored: stored)
      } else if let node = BootstrapTokenSecret(secret: stored), node.token.matches(token) {
        match = .node(node)
      }
    }
    return match
  }

  private static let unknown =
    "is not known to the cluster: it is mistyped, was deleted, or expired more than a day ago"

  private static func decide(
    _ matches: [(id: String, match: Match)], _ name: String, _ claim: [UInt8], _ now: Timestamp,
    isArbiter: Bool = false
  ) -> JoinDecision {
    let (role, flag) = isArbiter ? ("an arbiter", "--arbiter") : ("a master", "--master")
    var usable: [(token: MasterTokenSecret, stored: JSONValue)] = []
    var causes: [String] = []
    for (id, match) in matches {
      switch match {
      case .unknown: causes.append("token \(id) \(unknown)")
      case .node: causes.append("token \(id) is for a node, not for \(role)")
      case .master(let token, _) where token.isForArbiter != isArbiter:
        causes.append("token \(id) is for \(isArbiter ? "a master" : "an arbiter"), not for \(role)")
      case .master(let token, _) where token.isUsed && !token.isUsed(by: claim):
        causes.append("token \(id) was already used by \(token.usedBy), and works only once")
      case .master(let token, _) where token.isExpired(at: now):
        causes.append("token \(id) expired at \(token.expiration.text)")
      case .master(let token, let stored): usable.append((token, stored))
      }
    }
    // A machine that asks again keeps its token, and leaves the others to the next masters.
    guard let (token, stored) = usable.first(where: \.token.isUsed) ?? usable.first else {
      let remedy = "Run `sudo tern token create \(flag)` on a master to get a new command."
      return .refuse(causes.joined(separator: "; ") + ". " + remedy)
    }
    let isMarked = token.isUsed && token.usedBy == name
    return .admitMaster(
      name: name, tokenID: token.id, write: isMarked ? nil : token.marking(stored, usedBy: name, claim: claim)
    )
  }

  private static func cause(ofNodeToken match: Match, _ now: Timestamp) -> String? {
    switch match {
    case .unknown: unknown
    case .master(let token, _) where token.isForArbiter:
      "is for an arbiter, not for a node: it works only with `tern join --arbiter`"
    case .master: "is for a master, not for a node: it works only with `tern join --master`"
    case .node(let token) where token.isExpired(at: now): "expired at \(token.expiration?.text ?? "")"
    case .node: nil
    }
  }
}
