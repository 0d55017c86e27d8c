internal import Bytes
package import KubeObject
internal import PKI

/// A short-lived credential with which a machine joins a cluster, such as `abcdef.0123456789abcdef` (KEP-130).
///
/// Invariant: the ID has 6 and the secret 16 lower-case letters or digits.
package struct BootstrapToken: Sendable, Hashable {
  package static let namespace = "kube-system"
  package static let secretType = "bootstrap.kubernetes.io/token"
  /// Every token's user is in this group.
  package static let group = "system:bootstrappers"

  private static let alphabet = Array("0123456789abcdefghijklmnopqrstuvwxyz".utf8)

  /// The public part.
  package let id: String
  package let secret: String

  package var text: String { id + "." + secret }

  package init?(_ text: String) {
    let parts = text.utf8.split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.map(\.count) == [6, 16], parts.joined().allSatisfy(Self.alphabet.contains) else { return nil }
    id = String(decoding: parts[0], as: UTF8.self)
    secret = String(decoding: parts[1], as: UTF8.self)
  }

  package static func random() -> BootstrapToken {
    var characters: [UInt8] = []
    while characters.count < 22 {
      // 252 is a multiple of the alphabet's size, so all characters are equally likely.
      characters += SecureRandom.bytes(32).filter { $0 < 252 }.map { alphabet[Int($0) % alphabet.count] }
    }
    let text = String(decoding: characters[..<6] + [UInt8(ascii: ".")] + characters[6..<22], as: UTF8.self)
    guard let token = BootstrapToken(text) else { preconditionFailure("a generated token is well-formed") }
    return token
  }

  package static func isID(_ text: String) -> Bool {
    text.utf8.count == 6 && text.utf8.allSatisfy(alphabet.contains)
  }

  package static func secretName(id: String) -> String { "bootstrap-token-" + id }

  /// Compares digests, so that the time taken says nothing about the secret.
  package func matches(_ other: BootstrapToken) -> Bool {
    SHA256.hash(Array(text.utf8)) == SHA256.hash(Array(other.text.utf8))
  }

  /// Returns the JWS with detached content (RFC 7515, appendix F) that kubeadm expects in cluster-info.
  package func signature(of content: String) -> String {
    let header = Base64.encode(#"{"alg":"HS256","kid":"\#(id)"}"#.utf8, .url)
    let input = header + "." + Base64.encode(content.utf8, .url)
    return header + ".." + Base64.encode(SHA256.hmac(Array(input.utf8), key: Array(secret.utf8)), .url)
  }
}

/// A bootstrap token as its Secret describes it.
package struct BootstrapTokenSecret: Sendable, Equatable {
  package var token: BootstrapToken
  package var description = ""
  /// Nil if it never expires.
  package var expiration: Timestamp?
  package var authenticates = true
  package var signs = true
  package var extraGroups: [String] = []

  package init(token: BootstrapToken) { self.token = token }

  /// Returns nil for a Secret of another type, or one whose name and data do not make a token.
  package init?(secret: JSONValue) {
    func field(_ key: String) -> String {
      String(decoding: Base64.decode(secret.string(at: "data", key).utf8) ?? [], as: UTF8.self)
    }
    guard secret.string(at: "type") == BootstrapToken.secretType,
      let token = BootstrapToken(field("token-id") + "." + field("token-secret")),
      secret.name == BootstrapToken.secretName(id: token.id)
    else { return nil }
    self.token = token
    description = field("description")
    // A time that cannot be read counts as past.
    let time = field("expiration")
    expiration = time.isEmpty ? nil : Timestamp(rfc3339: time) ?? Timestamp(seconds: 0)
    authenticates = field("usage-bootstrap-authentication") == "true"
    signs = field("usage-bootstrap-signing") == "true"
    let groups = field("auth-extra-groups")
    extraGroups =
      groups.isEmpty ? [] : groups.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
  }

  package var secret: JSONValue {
    let fields: [(key: String, value: String)] = [
      ("token-id", token.id), ("token-secret", token.secret), ("description", description),
      ("expiration", expiration?.text ?? ""), ("usage-bootstrap-authentication", authenticates ? "true" : ""),
      ("usage-bootstrap-signing", signs ? "true" : ""),
      ("auth-extra-groups", extraGroups.joined(separator: ",")),
    ]
    var secret: JSONValue = [
      "apiVersion": "v1", "kind": "Secret", "type": .string(BootstrapToken.secretType),
    ]
    secret.set("metadata", "name", to: .string(BootstrapToken.secretName(id: token.id)))
    secret.set("metadata", "namespace", to: .string(BootstrapToken.namespace))
    for (key, value) in fields where !value.isEmpty {
      secret.set("data", key, to: .string(Base64.encode(value.utf8)))
    }
    return secret
  }

  package func isExpired(at now: Timestamp) -> Bool { expiration.map { $0.seconds <= now.seconds } ?? false }

  /// The groups of the token's user. Nil if one is outside `system:bootstrappers:`, because whoever may write a
  /// Secret must not gain other groups by it.
  package var groups: [String]? {
    let prefix = (BootstrapToken.group + ":").utf8
    let isValid = extraGroups.allSatisfy { group in
      let rest = group.utf8.dropFirst(prefix.count)
      return group.utf8.starts(with: prefix) && (1...256).contains(rest.count)
        && rest.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789:-".utf8.contains)
        && rest.last.map(":-".utf8.contains) == false
    }
    return isValid ? Set(extraGroups + [BootstrapToken.group]).sorted() : nil
  }
}
