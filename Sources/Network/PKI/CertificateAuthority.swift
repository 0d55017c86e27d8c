internal import COpenSSL

/// A certificate and its key that sign other certificates.
package struct CertificateAuthority: Sendable {
  package let certificate: Certificate
  package let key: PrivateKey

  package init(certificate: Certificate, key: PrivateKey) {
    self.certificate = certificate
    self.key = key
  }

  /// A new one that signs itself. Times in seconds since 1970.
  package static func make(
    commonName: String, notBefore: Int64, notAfter: Int64, key: PrivateKey? = nil
  ) throws(PKIError) -> CertificateAuthority {
    let own: PrivateKey
    if let key { own = key } else { own = try PrivateKey.generateP256() }
    let certificate = try CertificateTemplate(
      subject: DistinguishedName(commonName: commonName), notBefore: notBefore, notAfter: notAfter,
      isCA: true
    ).sign(for: own.publicKey, issuer: nil, issuerKey: own)
    return CertificateAuthority(certificate: certificate, key: own)
  }

  package func issue(_ template: CertificateTemplate, for key: PublicKey) throws(PKIError) -> Certificate {
    try template.sign(for: key, issuer: certificate, issuerKey: self.key)
  }
}

/// What a certificate that is to be made says.
package struct CertificateTemplate: Sendable {
  package var subject: DistinguishedName
  package var alternativeNames: AlternativeNames
  /// Seconds since 1970.
  package var notBefore: Int64
  package var notAfter: Int64
  package var isCA: Bool
  package var forServer: Bool
  package var forClient: Bool
  /// Replaces the usages that follow from `isCA`, `forServer` and `forClient`.
  package var usages: Set<KeyUsage>?
  /// At least 16 unpredictable bytes for the serial number. If nil, they come from the operating system.
  package var serialNumberBytes: [UInt8]?

  package init(
    subject: DistinguishedName, alternativeNames: AlternativeNames = AlternativeNames(), notBefore: Int64,
    notAfter: Int64, isCA: Bool = false, forServer: Bool = false, forClient: Bool = false
  ) {
    self.subject = subject
    self.alternativeNames = alternativeNames
    self.notBefore = notBefore
    self.notAfter = notAfter
    self.isCA = isCA
    self.forServer = forServer
    self.forClient = forClient
  }

  package func selfSigned(with key: PrivateKey) throws(PKIError) -> Certificate {
    try sign(for: key.publicKey, issuer: nil, issuerKey: key)
  }

  func sign(
    for key: PublicKey, issuer: Certificate?, issuerKey: PrivateKey
  ) throws(PKIError) -> Certificate {
    // RFC 5280, 4.1.2.2: positive, at most 20 bytes.
    var serial = Array((serialNumberBytes ?? SecureRandom.bytes(16)).prefix(16))
    precondition(serial.count == 16, "a serial number needs 16 bytes")
    serial[0] = serial[0] & 0x7f | 0x40
    let extensions = KeyUsage.extensionValues(usages ?? impliedUsages)
    let made = subject.withPointer { name in
      alternativeNames.withPointer { sans in
        var request = tern_certificate_request()
        request.subject = name
        request.sans = sans
        request.key = key.handle.pointer
        request.issuer = issuer?.handle.pointer
        request.issuer_key = issuerKey.handle.pointer
        request.not_before = notBefore
        request.not_after = notAfter
        request.is_ca = isCA ? 1 : 0
        return withExtendedLifetime((key, issuer, issuerKey)) {
          Self.make(request, serial: serial, keyUsage: extensions.basic, extendedUsage: extensions.extended)
        }
      }
    }
    guard let outer = made, let inner = outer, let der = inner else {
      throw PKIError("cannot create the certificate")
    }
    return try Certificate(der: der)
  }

  private var impliedUsages: Set<KeyUsage> {
    var usages: Set<KeyUsage> = [.digitalSignature, .keyEncipherment]
    if isCA { usages.formUnion([.keyCertSign, .cRLSign]) }
    if forServer { usages.insert(.serverAuth) }
    if forClient { usages.insert(.clientAuth) }
    return usages
  }

  private static func make(
    _ request: tern_certificate_request, serial: [UInt8], keyUsage: String, extendedUsage: String
  ) -> [UInt8]? {
    serial.withUnsafeBufferPointer { serial in
      keyUsage.withCString { keyUsage in
        extendedUsage.withCString { extendedUsage in
          var request = request
          request.serial = serial.baseAddress
          request.serial_length = serial.count
          request.key_usage = keyUsage
          request.extended_usage = extendedUsage
          return taken(tern_certificate_make(&request))
        }
      }
    }
  }
}

/// A request for a certificate (PKCS#10, RFC 2986).
package struct CertificateRequest: Sendable {
  package let der: [UInt8]
  package let subject: DistinguishedName
  package let alternativeNames: AlternativeNames
  package let publicKey: PublicKey
  /// Whether who asks holds the key.
  package let isSigned: Bool

  package init(der: [UInt8]) throws(PKIError) {
    guard let csr = tern_csr_from_der(der, der.count) else {
      throw PKIError("malformed certificate request")
    }
    defer { tern_csr_free(csr) }
    guard let key = KeyHandle(tern_csr_key(csr)) else { throw PKIError("unsupported public key") }
    self.der = der
    subject = DistinguishedName(tern_csr_subject(csr))
    alternativeNames = AlternativeNames(taking: tern_csr_sans(csr))
    publicKey = PublicKey(key)
    isSigned = tern_csr_verify(csr) == 1
  }

  /// The first block must be the request, as upstream.
  package init(pem: some Sequence<UInt8>) throws(PKIError) {
    guard let block = PEM.blocks(pem).first, block.label == "CERTIFICATE REQUEST" else {
      throw PKIError("PEM block type must be CERTIFICATE REQUEST")
    }
    try self.init(der: block.der)
  }

  package static func make(
    subject: DistinguishedName, alternativeNames: AlternativeNames = AlternativeNames(), key: PrivateKey
  ) throws(PKIError) -> CertificateRequest {
    let made = subject.withPointer { name in
      alternativeNames.withPointer { sans in
        taken(tern_csr_make(key.handle.pointer, name, sans))
      }
    }
    guard let outer = made, let inner = outer, let der = inner else {
      throw PKIError("cannot create the certificate signing request")
    }
    return try CertificateRequest(der: der)
  }

  package var pem: String { PEM.encode("CERTIFICATE REQUEST", der) }
}
