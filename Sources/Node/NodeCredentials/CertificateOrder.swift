package import Certificates
package import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
package import Logging
package import PKI

/// A certificate that a node wants, and the CertificateSigningRequest by which it gets it (KEP-266, KEP-267).
package struct CertificateOrder: Sendable {
  /// After this long without an answer, the caller starts over with a new request.
  private static let approvalTimeout = Duration.seconds(15 * 60)

  let signerName: String
  let usages: [String]
  package let spec: LeafSpec

  package static func client(nodeName: String) -> Self {
    Self(
      signerName: "kubernetes.io/kube-apiserver-client-kubelet",
      usages: ["digital signature", "client auth"],
      spec: LeafSpec(subject: subject(of: nodeName), forClient: true))
  }

  package static func serving(nodeName: String, names: AlternativeNames) -> Self {
    Self(
      signerName: "kubernetes.io/kubelet-serving", usages: ["digital signature", "server auth"],
      spec: LeafSpec(subject: subject(of: nodeName), names: names, forServer: true))
  }

  private static func subject(of nodeName: String) -> DistinguishedName {
    DistinguishedName(commonName: "system:node:" + nodeName, organizations: ["system:nodes"])
  }

  /// Whether the certificate has this subject and these names, and has not expired.
  package func isSatisfied(by certificate: Certificate, now: Int64) -> Bool {
    now < certificate.notAfter && certificate.subject.commonName == spec.subject.commonName
      && spec.hosts(missingFrom: certificate).isEmpty
  }

  /// Requests the certificate for a new key, and waits until it is issued.
  package func place(with client: KubeClient, logger: Logger) async throws -> KeyPair {
    let key = try PrivateKey.generateP256()
    let request = try CertificateRequest.make(subject: spec.subject, alternativeNames: spec.names, key: key)
    let wanted = CertificateSigningRequest.with {
      $0.apiVersion = "certificates.k8s.io/v1"
      $0.kind = "CertificateSigningRequest"
      $0.metadata.generateName = "csr-"
      $0.spec.signerName = signerName
      $0.spec.usages = usages
      $0.spec.request = Base64Data(text: request.pem)
    }
    let path = RequestText.path(CertificateSigningRequest.resource, namespace: "")
    var csr = CertificateSigningRequest(
      try await client.raw("POST", path, body: wanted.json.encoded()).json())
    logger.info(
      "waiting for the CertificateSigningRequest \(csr.name) to be approved and signed",
      metadata: ["signer": "\(signerName)"])
    let deadline = ContinuousClock.now + Self.approvalTimeout
    while ContinuousClock.now < deadline {
      if let chain = try Self.issuedChain(of: csr) { return try KeyPair(chain: chain, key: key) }
      do throws(APIStatus) {
        csr = try await Self.next(after: csr, client: client)
      } catch {
        guard error.code >= 500 || error.code == 429 else { throw error }
        try await Task.sleep(for: .seconds(1))
      }
    }
    throw NodeCredentialsError(
      "the CertificateSigningRequest \(csr.name) got no certificate within 15 minutes. Check that a controller "
        + "manager signs certificates, and approve the request with `kubectl certificate approve`")
  }

  private static func issuedChain(of csr: CertificateSigningRequest) throws -> [Certificate]? {
    if let refusal = csr.status.conditions.first(where: { $0.type == "Denied" || $0.type == "Failed" }) {
      throw NodeCredentialsError(
        "the CertificateSigningRequest \(csr.name) is \(refusal.type): \(refusal.reason) \(refusal.message)")
    }
    return csr.status.certificate.isEmpty ? nil : try Certificate.all(pem: csr.status.certificate.bytes)
  }

  /// Returns the request once it has changed, or after a minute.
  private static func next(after csr: CertificateSigningRequest, client: KubeClient) async throws(APIStatus)
    -> CertificateSigningRequest
  {
    let resource = CertificateSigningRequest.resource
    var options = ListOptions(fieldSelector: "metadata.name=" + csr.name)
    options.resourceVersion = csr.resourceVersion
    options.timeoutSeconds = 60
    let started = ContinuousClock.now
    let watch = try? await client.stream(
      RequestText.path(resource, namespace: ""), query: options.query + [("watch", "true")],
      accept: "application/json")
    _ = try? await watch?.next()
    let response = try await client.raw("GET", RequestText.path(resource, namespace: "", name: csr.name))
    let current = CertificateSigningRequest(try response.json())
    // A watch that fails at once, such as one from a compacted version, must not make this a busy loop.
    if current.resourceVersion == csr.resourceVersion {
      try? await Task.sleep(until: started + .seconds(2))
    }
    return current
  }
}
