internal import KubeObject
internal import KubeTypes
internal import PKI

extension PodCertificateProjection {
  /// A new key in PKCS#8 and PEM, and the empty PKCS#10 request that proves its possession. Blocks.
  func makeKey() throws(PodEnvironmentError) -> (pem: String, stub: [UInt8]) {
    do throws(PKIError) {
      let key: PrivateKey? =
        switch keyType {
        case "ED25519": try .generateEd25519()
        case "ECDSAP256": try .generateP256()
        case "ECDSAP384": try .generateP384()
        case "ECDSAP521": try .generateP521()
        case "RSA3072": try .generateRSA(bits: 3072)
        case "RSA4096": try .generateRSA(bits: 4096)
        default: nil
        }
      if let key {
        return (
          PEM.encode("PRIVATE KEY", key.der),
          try CertificateRequest.make(subject: DistinguishedName(), key: key).der
        )
      }
    } catch {
      throw PodEnvironmentError("cannot make a key of type \(keyType): \(error)")
    }
    throw PodEnvironmentError(
      "keyType \(keyType) is not supported on this node. Use ED25519, ECDSAP256, ECDSAP384, ECDSAP521, RSA3072 or RSA4096"
    )
  }

  /// The pod owns the request, which so ends with it at the latest.
  func request(for pod: Pod, account: ServiceAccount, node: Node, stub: [UInt8]) -> PodCertificateRequest {
    var request = PodCertificateRequest()
    request.metadata.namespace = pod.namespace
    request.metadata.generateName = "req-"
    request.metadata.ownerReferences = [
      .with {
        $0.apiVersion = "v1"
        $0.kind = "Pod"
        $0.name = pod.name
        $0.uid = pod.uid
      }
    ]
    request.spec = .with {
      $0.signerName = signerName
      $0.podName = pod.name
      $0.podUID = pod.uid
      $0.serviceAccountName = account.name
      $0.serviceAccountUID = account.uid
      $0.nodeName = node.name
      $0.nodeUID = node.uid
      $0.maxExpirationSeconds = maxExpirationSeconds
      $0.stubPKCS10Request = Base64Data(stub)
      $0.unverifiedUserAnnotations = userAnnotations
    }
    return request
  }
}
