package import BootstrapTokens
internal import Bytes
package import KubeObject
internal import PKI

/// A master's token as its Secret in `kube-system` describes it.
///
/// The Secret has a type and a name of its own, so the token authenticates nobody. It holds only digests, so reading
/// it gives neither the token nor the claim.
package struct MasterTokenSecret: Sendable, Equatable {
  /// The type names the version of the format.
  package static let secretType = "tern.dev/master-token-v1"
  /// For how long an expired token stays, so that its holder can be told why it is refused.
  package static let retentionSeconds: Int64 = 86_400
  /// A key of its own, so that an earlier release does not take an arbiter's token for a master's.
  private static let arbiterHashKey = "arbiter-token-sha256"

  package let id: String
  package let expiration: Timestamp
  package let description: String
  /// It admits an arbiter and no master, and so never gives away the keys of Kubernetes.
  package let isForArbiter: Bool
  private let tokenHash: String
  /// Empty until the token is used.
  private var claimHash = ""
  /// The name of the machine that has used it.
  package private(set) var usedBy = ""

  package init(
    token: BootstrapToken, expiration: Timestamp, description: String = "", isForArbiter: Bool = false
  ) {
    self.isForArbiter = isForArbiter
    id = token.id
    tokenHash = Self.digest(Array(token.text.utf8))
    self.expiration = expiration
    self.description = description
  }

  /// Returns nil for a Secret of another type, or one whose name and data do not make a token.
  package init?(secret: JSONValue) {
    func field(_ key: String) -> String {
      String(decoding: Base64.decode(secret.string(at: "data", key).utf8) ?? [], as: UTF8.self)
    }
    id = field("token-id")
    guard secret.string(at: "type") == Self.secretType, BootstrapToken.isID(id),
      secret.name == Self.secretName(id: id)
    else { return nil }
    // A time that is missing or cannot be read counts as past.
    expiration = Timestamp(rfc3339: field("expiration")) ?? Timestamp(seconds: 0)
    description = field("description")
    isForArbiter = !field(Self.arbiterHashKey).isEmpty
    tokenHash = field(isForArbiter ? Self.arbiterHashKey : "token-sha256")
    claimHash = field("claim-sha256")
    usedBy = field("used-by")
  }

  package static func secretName(id: String) -> String { "master-token-" + id }

  package var secret: JSONValue {
    writing(into: [
      "apiVersion": "v1", "kind": "Secret", "type": .string(Self.secretType),
      "metadata": ["namespace": .string(BootstrapToken.namespace), "name": .string(Self.secretName(id: id))],
    ])
  }

  package func isExpired(at now: Timestamp) -> Bool { expiration.seconds <= now.seconds }

  var isUsed: Bool { !claimHash.isEmpty }

  func matches(_ token: BootstrapToken) -> Bool { Self.isDigest(tokenHash, of: Array(token.text.utf8)) }

  func isUsed(by claim: [UInt8]) -> Bool { Self.isDigest(claimHash, of: claim) }

  /// Returns the stored Secret, with its resource version, as it is once the machine has used it.
  func marking(_ stored: JSONValue, usedBy name: String, claim: [UInt8]) -> JSONValue {
    var used = self
    (used.claimHash, used.usedBy) = (Self.digest(claim), name)
    return used.writing(into: stored)
  }

  private func writing(into secret: JSONValue) -> JSONValue {
    let fields: [(key: String, value: String)] = [
      ("token-id", id), (isForArbiter ? Self.arbiterHashKey : "token-sha256", tokenHash),
      ("expiration", expiration.text),
      ("description", description), ("claim-sha256", claimHash), ("used-by", usedBy),
    ]
    var secret = secret
    for (key, value) in fields where !value.isEmpty {
      secret.set("data", key, to: .string(Base64.encode(value.utf8)))
    }
    return secret
  }

  private static func digest(_ bytes: [UInt8]) -> String { Hex.encode(SHA256.hash(bytes)) }

  private static func isDigest(_ stored: String, of bytes: [UInt8]) -> Bool {
    isEqualInConstantTime(Array(stored.utf8), Array(digest(bytes).utf8))
  }
}
