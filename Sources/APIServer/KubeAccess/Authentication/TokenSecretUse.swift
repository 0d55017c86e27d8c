package import KubeObject

/// The use of a token that lies in a Secret. The Secret's label shows the day of the last one (KEP-2799).
package struct TokenSecretUse: Sendable {
  private static let label = "kubernetes.io/legacy-token-last-used"

  package let namespace: String
  package let name: String
  let uid: String
  let time: Timestamp

  /// Returns the Secret with the label, or nil if it has it already or is another Secret of that name.
  package func recorded(in secret: JSONValue) -> JSONValue? {
    let days = [time, time.adding(seconds: 86_400)].map { String($0.text.prefix(10)) }
    // Another server's clock may be past midnight.
    guard exactly(secret.uid, uid), !days.contains(secret.string(at: "metadata", "labels", Self.label)) else {
      return nil
    }
    var secret = secret
    secret.set("metadata", "labels", Self.label, to: .string(days[0]))
    return secret
  }
}
