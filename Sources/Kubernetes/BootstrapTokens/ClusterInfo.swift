internal import Bytes
package import KubeObject
package import PKI

/// The public ConfigMap `kube-public/cluster-info`, from which a machine that joins learns the cluster's CA.
package enum ClusterInfo {
  package static let namespace = "kube-public"
  package static let name = "cluster-info"
  package static let kubeconfigKey = "kubeconfig"
  /// Holds the range of pod addresses, if `tern token create` was told it.
  package static let clusterCIDRKey = "tern.dev.cluster-cidr"
  /// Holds the value of `tern init --network-mode`, unless that is the default.
  package static let networkModeKey = "tern.dev.network-mode"

  private static let signaturePrefix = "jws-kubeconfig-"

  /// Returns the ConfigMap with the signatures of exactly these tokens, or nil if it has them already.
  package static func signing(_ configMap: JSONValue, with tokens: [BootstrapToken]) -> JSONValue? {
    guard var data = configMap["data"]?.object, let content = data[kubeconfigKey]?.string else { return nil }
    let wanted = Set(tokens.map { signaturePrefix + $0.id })
    for (key, _) in data where key.hasPrefix(signaturePrefix) && !wanted.contains(key) { data[key] = nil }
    for token in tokens { data[signaturePrefix + token.id] = .string(token.signature(of: content)) }
    var signed = configMap
    signed["data"] = .object(data)
    return signed == configMap ? nil : signed
  }

  /// Returns the CA certificates that the ConfigMap names. Nothing vouches for them yet.
  package static func certificates(in configMap: JSONValue) -> [Certificate] {
    let kubeconfig = try? YAML.parse(Array(configMap.string(at: "data", kubeconfigKey).utf8))
    let encoded = kubeconfig?["clusters"]?.array?.first?.string(at: "cluster", "certificate-authority-data")
    return (try? Certificate.all(pem: Base64.decode((encoded ?? "").utf8) ?? [])) ?? []
  }

  /// Returns `sha256:` and the digest of the public key, as in RFC 7469 and kubeadm.
  package static func pin(of certificate: Certificate) -> String {
    "sha256:" + Hex.encode(SHA256.hash(certificate.subjectPublicKeyInfo))
  }

  package static func isPin(_ text: String) -> Bool {
    text.hasPrefix("sha256:") && text.utf8.count == 71
      && text.utf8.dropFirst(7).allSatisfy("0123456789abcdef".utf8.contains)
  }
}
