internal import KubeObject
internal import PKI

/// The client CA bundle in the ConfigMap `extension-apiserver-authentication`.
enum PublishedClientCA {
  static let namespace = "kube-system"
  static let name = "extension-apiserver-authentication"
  private static let key = "client-ca-file"

  /// Returns the ConfigMap with this server's CAs added and expired ones removed, or nil if nothing changes.
  /// As in kube-apiserver, the CAs of other servers stay, because they differ during a rotation.
  static func merging(_ own: [Certificate], into configMap: JSONValue, now: Int64) -> JSONValue? {
    let published = (try? Certificate.all(pem: configMap.string(at: "data", key).utf8)) ?? []
    var merged: [Certificate] = []
    for certificate in published + own where certificate.notAfter > now - 300 {
      if !merged.contains(where: { $0.der == certificate.der }) { merged.append(certificate) }
    }
    guard !merged.isEmpty, merged.map(\.der) != published.map(\.der) else { return nil }
    var updated = configMap
    updated.set("data", key, to: .string(merged.map(\.pem).joined()))
    return updated
  }
}
