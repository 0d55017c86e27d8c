internal import KubeObject
internal import PKI

/// The signers that are built into Kubernetes (KEP-1513), by their `spec.signerName`.
package enum CertificateSigner: String, CaseIterable, Sendable {
  case kubeletServing = "kubernetes.io/kubelet-serving"
  case kubeletClient = "kubernetes.io/kube-apiserver-client-kubelet"
  case apiServerClient = "kubernetes.io/kube-apiserver-client"
  case legacyUnknown = "kubernetes.io/legacy-unknown"

  /// Returns why this signer does not sign such a request, or nil if it does.
  func objection(to request: CertificateRequest, usages: [String]) -> String? {
    let names = request.alternativeNames
    let subject = request.subject
    let organization = (
      !subject.organizations.elementsEqual(["system:nodes"], by: exactly),
      "subject organization is not system:nodes"
    )
    let commonName = (
      !subject.commonName.utf8.starts(with: "system:node:".utf8),
      "subject common name does not begin with system:node:"
    )
    let email = (!names.emails.isEmpty, "Email subjectAltNames are not allowed")
    let uri = (!names.uris.isEmpty, "URI subjectAltNames are not allowed")
    let other = Set(usages).subtracting(["key encipherment"])
    let checks: [(fails: Bool, objection: String)]
    switch self {
    case .kubeletServing:
      checks = [
        organization, (names.dns.isEmpty && names.addresses.isEmpty, "DNS or IP subjectAltName is required"),
        email,
        uri,
        (
          other != ["digital signature", "server auth"],
          "usages did not match [digital signature key encipherment server auth]"
        ), commonName,
      ]
    case .kubeletClient:
      checks = [
        organization, (!names.dns.isEmpty, "DNS subjectAltNames are not allowed"), email,
        (!names.addresses.isEmpty, "IP subjectAltNames are not allowed"), uri, commonName,
        (
          other != ["digital signature", "client auth"],
          "usages did not match [client auth digital signature key encipherment]"
        ),
      ]
    case .apiServerClient:
      let invalid = usages.first { !["digital signature", "key encipherment", "client auth"].contains($0) }
      checks = [
        (invalid != nil, "invalid usage for client certificate: \(invalid ?? "")"),
        (!usages.contains("client auth"), "missing required usage for client certificate: client auth"),
      ]
    case .legacyUnknown:
      checks = []
    }
    return checks.first(where: \.fails)?.objection
  }
}
