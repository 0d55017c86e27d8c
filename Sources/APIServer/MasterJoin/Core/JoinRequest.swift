package import BootstrapTokens
internal import Bytes
package import KubeObject

/// The body of a POST to `path`.
package enum JoinRequest: Sendable, Equatable {
  /// Asks for the cluster's settings and keys. The claim is a random value that the machine keeps until it has
  /// joined, and by which the server recognizes it when it asks again.
  case master(tokens: [BootstrapToken], name: String, claim: [UInt8])
  /// As `master`, for the keys of the store alone.
  case arbiter(token: BootstrapToken, name: String, claim: [UInt8])
  /// Asks only whether a node could join with the token, and why not.
  case node(token: BootstrapToken)

  package static let path = "/tern/v1/join"
  package static let maxBytes = 4096
  package static let maxTokens = 16
  /// The reason of the Status with which a server refuses the tokens.
  package static let refusalReason = "TokenRefused"

  /// Throws 400. The message repeats nothing of the body, which has secrets.
  package init(_ body: [UInt8]) throws(APIStatus) {
    guard let json = try? JSONValue.parse(body, limits: JSONLimits(maxBytes: Self.maxBytes, maxDepth: 8))
    else { throw .badRequest("the body is not JSON") }
    let texts = json.array(at: "tokens")
    let tokens = texts.compactMap { $0.string.flatMap { BootstrapToken($0) } }
    guard tokens.count == texts.count, (1...Self.maxTokens).contains(tokens.count) else {
      throw .badRequest("expected 1 to \(Self.maxTokens) tokens of the form abcdef.0123456789abcdef")
    }
    switch json.string(at: "role") {
    case "node" where tokens.count == 1: self = .node(token: tokens[0])
    case let role where role == "master" || (role == "arbiter" && tokens.count == 1):
      let name = json.string(at: "name")
      guard (1...253).contains(name.utf8.count),
        name.utf8.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789.-".utf8.contains)
      else { throw .badRequest("the name must be a host name in lower case") }
      guard let claim = Base64.decode(json.string(at: "claim").utf8), (16...256).contains(claim.count) else {
        throw .badRequest("the claim must be 16 to 256 random bytes in base64")
      }
      self =
        role == "master"
        ? .master(tokens: tokens, name: name, claim: claim)
        : .arbiter(token: tokens[0], name: name, claim: claim)
    default: throw .badRequest("the role must be master, or arbiter or node with one token")
    }
  }

  package func encoded() -> [UInt8] {
    func member(_ role: String, _ tokens: [BootstrapToken], _ name: String, _ claim: [UInt8]) -> JSONValue {
      [
        "role": .string(role), "tokens": .array(tokens.map { .string($0.text) }), "name": .string(name),
        "claim": .string(Base64.encode(claim)),
      ]
    }
    let body: JSONValue =
      switch self {
      case .node(let token): ["role": "node", "tokens": [.string(token.text)]]
      case .master(let tokens, let name, let claim): member("master", tokens, name, claim)
      case .arbiter(let token, let name, let claim): member("arbiter", [token], name, claim)
      }
    return body.encoded()
  }
}
