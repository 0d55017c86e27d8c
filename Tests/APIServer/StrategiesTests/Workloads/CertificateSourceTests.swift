import Testing

struct CertificateSourceTests {
  /// The causes, without the path of the source.
  private func causes(_ kind: String, _ fields: String) throws -> [String] {
    let volume = "{name: v, projected: {sources: [{\(kind): {\(fields)}}]}}"
    return try WriteFixture("Pod").create("spec: {containers: [{name: c, image: i}], volumes: [\(volume)]}")
      .causes.map { $0.replacing("spec.volumes[0].projected.sources[0].\(kind).", with: "") }
  }

  @Test(
    arguments: [
      ("name: roots", []), ("name: 'a.io:b:roots'", []), ("signerName: a.io/b, labelSelector: {}", []),
      ("name: 'a.io:b:Roots'", ["name Invalid"]), ("name: ':roots'", ["name Invalid"]),
      ("name: roots, labelSelector: {}", ["labelSelector Invalid"]),
      ("signerName: b", ["signerName Invalid"]),
      (
        "signerName: a.io/b, labelSelector: {matchExpressions: [{key: k, operator: In}]}",
        ["labelSelector.matchExpressions[0].values Required"]
      ),
    ] as [(String, [String])])
  func `trust bundles are chosen by a valid name, or by a valid signer and selector`(
    fields: String, expected: [String]
  ) throws {
    #expect(try causes("clusterTrustBundle", "path: ca.pem, " + fields) == expected)
  }

  @Test(
    arguments: [
      ("signerName: a.io/b, maxExpirationSeconds: 86401, userAnnotations: {a.io/k: v}", []),
      ("signerName: b", ["signerName Invalid"]),
      ("signerName: a.io/b, userAnnotations: {k: v}", ["userAnnotations Invalid"]),
      ("signerName: kubernetes.io/b, maxExpirationSeconds: 86401", ["maxExpirationSeconds Invalid"]),
    ] as [(String, [String])])
  func `a pod asks only for a certificate that can be requested`(fields: String, expected: [String]) throws {
    #expect(try causes("podCertificate", "keyType: ED25519, keyPath: key, " + fields) == expected)
  }
}
