internal import KubeAccess
internal import KubeObject
internal import PKI

/// The ConfigMap `extension-apiserver-authentication`, from which aggregated servers learn whom to trust.
struct PublishedAuthentication: Sendable {
  static let namespace = "kube-system"
  static let name = "extension-apiserver-authentication"

  let clientCAs: [Certificate]
  let requestHeaderCAs: [Certificate]
  let requestHeader: RequestHeaderOptions

  /// Returns the ConfigMap with this server's settings added and expired CAs removed, or nil if nothing changes.
  /// As in kube-apiserver, the settings of other servers stay, because they differ during a rotation.
  func merged(into existing: JSONValue?, now: Int64) -> JSONValue? {
    let metadata: JSONValue = ["name": .string(Self.name), "namespace": .string(Self.namespace)]
    var configMap: JSONValue = existing ?? ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata]
    Self.merge(clientCAs, at: "client-ca-file", into: &configMap, now: now)
    if !requestHeaderCAs.isEmpty {
      Self.merge(requestHeaderCAs, at: "requestheader-client-ca-file", into: &configMap, now: now)
      Self.merge(requestHeader.allowedNames, at: "requestheader-allowed-names", into: &configMap)
      Self.merge(requestHeader.usernameHeaders, at: "requestheader-username-headers", into: &configMap)
      Self.merge(requestHeader.groupHeaders, at: "requestheader-group-headers", into: &configMap)
      Self.merge(
        requestHeader.extraHeaderPrefixes, at: "requestheader-extra-headers-prefix", into: &configMap)
      if !requestHeader.uidHeaders.isEmpty {
        Self.merge(requestHeader.uidHeaders, at: "requestheader-uid-headers", into: &configMap)
      }
    }
    return configMap == existing ? nil : configMap
  }

  private static func merge(_ own: [Certificate], at key: String, into configMap: inout JSONValue, now: Int64)
  {
    let published = (try? Certificate.all(pem: configMap.string(at: "data", key).utf8)) ?? []
    var merged: [Certificate] = []
    for certificate in published + own where certificate.notAfter > now - 300 {
      if !merged.contains(where: { $0.der == certificate.der }) { merged.append(certificate) }
    }
    guard !merged.isEmpty, merged.map(\.der) != published.map(\.der) else { return }
    configMap.set("data", key, to: .string(merged.map(\.pem).joined()))
  }

  private static func merge(_ own: [String], at key: String, into configMap: inout JSONValue) {
    var merged = (try? JSONValue.parse(Array(configMap.string(at: "data", key).utf8)))?.stringElements ?? []
    for name in own where !merged.contains(name) { merged.append(name) }
    configMap.set("data", key, to: .string(JSONValue.strings(merged).text))
  }
}
