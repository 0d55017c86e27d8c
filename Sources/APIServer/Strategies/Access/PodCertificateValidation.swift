internal import Bytes
internal import KubeObject
internal import PKI
internal import ValidationCore

/// The spec of a PodCertificateRequest (KEP-4317). Signers rely on the requester's holding the key.
enum PodCertificateValidation {
  private static let path = FieldPath("spec")
  private static let maxKeyBytes = 10 * 1024

  static func check(_ spec: JSONValue, _ errors: inout FieldErrors) {
    let signer = spec.string(at: "signerName")
    Checks.signerName(signer, path.child("signerName"), &errors)
    let annotations = "unverifiedUserAnnotations"
    Checks.signerAnnotations(spec.stringPairs(at: annotations), path.child(annotations), &errors)
    for holder in ["pod", "serviceAccount", "node"] {
      Checks.subdomain(spec.string(at: holder + "Name"), path.child(holder + "Name"), &errors)
      let (uid, place) = (spec.string(at: holder + "UID"), path.child(holder + "UID"))
      if uid.isEmpty { errors.invalid(place, "", "must not be empty") }
      Checks.maxLength(uid, 128, place, &errors)
    }
    let (seconds, allowed) = (
      spec.int64(at: "maxExpirationSeconds"), Checks.podCertificateSeconds(signer: signer)
    )
    if !allowed.contains(seconds) {
      errors.invalid(
        path.child("maxExpirationSeconds"), .integer(seconds),
        "must be in the range [\(allowed.lowerBound), \(allowed.upperBound)]")
    }
    do { _ = try provenKey(of: spec) } catch { errors.add(error) }
  }

  /// The key to certify, if the request proves its possession in one of the two ways.
  static func provenKey(of spec: JSONValue) throws(FieldError) -> PublicKey {
    func bytes(_ field: String) throws(FieldError) -> [UInt8] {
      let bytes = Base64.decode(spec.string(at: field).utf8) ?? []
      guard bytes.count <= maxKeyBytes else { throw .tooLong(path.child(field), "", maxKeyBytes) }
      return bytes
    }
    let (stub, der, proof) = try (
      bytes("stubPKCS10Request"), bytes("pkixPublicKey"), bytes("proofOfPossession")
    )
    switch (stub.isEmpty, der.isEmpty, proof.isEmpty) {
    case (false, true, true):
      let place = path.child("stubPKCS10Request")
      guard CertificateContents.isOneValue(stub), let request = try? CertificateRequest(der: stub) else {
        throw FieldError(.invalid, place, nil, "must be a valid PKCS#10 CSR")
      }
      try checkKind(of: request.publicKey, place)
      guard request.isSigned else { throw FieldError(.invalid, place, nil, "invalid signature") }
      return request.publicKey
    case (true, false, false):
      let place = path.child("pkixPublicKey")
      guard CertificateContents.isOneValue(der), let key = try? PublicKey(der: der) else {
        throw FieldError(.invalid, place, nil, "must be a valid PKIX-serialized public key")
      }
      try checkKind(of: key, place)
      guard key.verifyPossession(of: Array(spec.string(at: "podUID").utf8), signature: proof) else {
        throw FieldError(
          .invalid, path.child("proofOfPossession"), nil, "could not verify proof-of-possession signature")
      }
      return key
    default:
      throw FieldError(
        .invalid, path, nil,
        "exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set")
    }
  }

  private static func checkKind(of key: PublicKey, _ place: FieldPath) throws(FieldError) {
    switch key.kind {
    case .p256, .p384, .p521, .ed25519: return
    case .rsa:
      let bits = (key.bits + 7) / 8 * 8
      guard bits != 3072, bits != 4096 else { return }
      throw .invalid(place, .string("\(bits)-bit modulus"), "RSA keys must have modulus size 3072 or 4096")
    case .other:
      throw FieldError(
        .invalid, place, nil, "the key must be Ed25519, RSA, or ECDSA on curve P256, P384 or P521")
    }
  }
}
