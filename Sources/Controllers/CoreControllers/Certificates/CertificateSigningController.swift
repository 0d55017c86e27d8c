internal import Certificates
internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import PKI

/// Issues the certificates of approved requests for the built-in signers. It never issues one for a CA.
struct CertificateSigningController: Reconciler {
  /// From this validity on, the backdating counts as a part of it.
  private static let shortValidity: Int64 = 8 * 3600
  private static let shortestValidity: Int64 = 10 * 60
  /// The attributes of a subject that upstream's signers copy, in their order. Others could claim a user's UID.
  private static let listedAttributes = ["C", "ST", "L", "street", "postalCode", "O", "OU"]
  private static let singleAttributes = ["CN", "serialNumber"]

  private static let usages: [String: KeyUsage] = [
    "signing": .digitalSignature, "digital signature": .digitalSignature,
    "content commitment": .nonRepudiation,
    "key encipherment": .keyEncipherment, "key agreement": .keyAgreement,
    "data encipherment": .dataEncipherment,
    "cert sign": .keyCertSign, "crl sign": .cRLSign, "encipher only": .encipherOnly,
    "decipher only": .decipherOnly,
    "any": .anyExtendedKeyUsage, "server auth": .serverAuth, "client auth": .clientAuth,
    "code signing": .codeSigning, "email protection": .emailProtection, "s/mime": .emailProtection,
    "ipsec end system": .ipsecEndSystem, "ipsec tunnel": .ipsecTunnel, "ipsec user": .ipsecUser,
    "timestamping": .timeStamping, "ocsp signing": .ocspSigning, "microsoft sgc": .microsoftServerGatedCrypto,
    "netscape sgc": .netscapeServerGatedCrypto,
  ]

  let name = "certificatesigningrequest-signing-controller"
  let serviceAccount = "certificate-controller"
  let queueName = "certificate_signing"

  let authorities: [CertificateSigner: CertificateAuthority]
  /// In seconds.
  let maxValidity: Int64
  let serialNumberSeed: [UInt8]

  func register(_ watches: inout Watches) { watches.reconcileSigningRequests() }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let csr = context.cache.signingRequest(queuedAs: key), !csr.isIssued,
      csr.condition(.approved)?.status == .true, csr.condition(.denied) == nil, csr.condition(.failed) == nil,
      let signer = CertificateSigner(rawValue: csr.spec.signerName), let authority = authorities[signer]
    else { return plan }
    guard context.now.seconds < authority.certificate.notAfter else {
      let end = Timestamp(seconds: authority.certificate.notAfter).text
      plan.retry(because: "the CA of \(signer.rawValue) expired at \(end); restart with a valid one")
      return plan
    }
    do {
      let request = try csr.parsedRequest()
      let updated: CertificateSigningRequest
      if let objection = Self.objection(of: signer, to: request, usages: csr.spec.usages) {
        updated = csr.adding(.failed, reason: "SignerValidationFailure", message: objection, at: context.now)
      } else {
        let template = template(
          for: csr, request, until: authority.certificate.notAfter, at: context.now.seconds)
        let pem = try authority.issue(template, for: request.publicKey).pem
        updated = csr.with { $0.status.certificate = Base64Data(Array(pem.utf8)) }
      }
      plan.send(.updateStatus(updated), ignoring: { $0.isNotFound })
    } catch {
      plan.retry(because: "cannot sign the request: \(error)")
    }
    return plan
  }

  private static func objection(
    of signer: CertificateSigner, to request: CertificateRequest, usages: [String]
  )
    -> String?
  {
    guard request.isSigned else { return "unable to verify certificate request signature" }
    return signer.objection(to: request, usages: usages)
      ?? usages.first { Self.usages[$0] == nil }.map { "unrecognized usage value: \(goQuoted($0))" }
  }

  private func template(
    for csr: CertificateSigningRequest, _ request: CertificateRequest, until limit: Int64, at now: Int64
  ) -> CertificateTemplate {
    var validity = maxValidity
    if let requested = csr.spec.expirationSeconds.map({ Int64($0) }), requested <= maxValidity {
      validity = max(requested, Self.shortestValidity)
    }
    if validity >= Self.shortValidity { validity -= Validity.backdating }
    let parts = request.subject.parts
    let subject =
      Self.listedAttributes.flatMap { type in parts.filter { $0.type == type } }
      + Self.singleAttributes.compactMap { type in parts.last { $0.type == type } }
    var template = CertificateTemplate(
      subject: DistinguishedName(parts: subject.filter { !$0.value.isEmpty }),
      alternativeNames: request.alternativeNames, notBefore: now - Validity.backdating,
      notAfter: now + min(validity, limit - now))
    template.usages = Set(csr.spec.usages.compactMap { Self.usages[$0] })
    template.serialNumberBytes = SHA256.hmac(Array("\(csr.uid) \(now)".utf8), key: serialNumberSeed + [0])
    return template
  }
}
