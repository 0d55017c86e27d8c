import Bytes
import KubeObject
import PKI
import Testing

struct PodCertificateValidationTests {
  private let requests = WriteFixture(
    "PodCertificateRequest", group: "certificates.k8s.io", version: "v1beta1")
  private let key: PrivateKey
  private let request: String

  init() throws {
    key = try .generateP256()
    request = try Self.spec(stub: CertificateRequest.make(subject: DistinguishedName(), key: key).der)
  }

  private static func spec(_ proof: String) -> String {
    "spec: {signerName: a.io/b, podName: web, podUID: p1, serviceAccountName: default, serviceAccountUID: s1, "
      + "nodeName: n1, nodeUID: u1, maxExpirationSeconds: 7200, \(proof)}"
  }

  private static func spec(stub: [UInt8]) -> String { spec("stubPKCS10Request: '\(Base64.encode(stub))'") }

  private func conditions(_ type: String) -> String {
    "conditions: [{type: \(type), status: 'True', reason: Done, lastTransitionTime: '2026-01-01T00:00:00Z'}]"
  }

  /// The times are seconds from now.
  private func issued(to key: PrivateKey, from: Int64 = 0, refresh: Int64 = 1800, until: Int64 = 3600) throws
    -> String
  {
    let now = try StrategyFixture.now().seconds
    let pem = try CertificateTemplate(
      subject: DistinguishedName(commonName: "web"), notBefore: now + from, notAfter: now + until
    ).selfSigned(with: key).pem.replacing("\n", with: "\\n")
    func time(_ offset: Int64) -> String { Timestamp(seconds: now + offset).text }
    return "status: {\(conditions("Issued")), certificateChain: \"\(pem)\", notBefore: '\(time(from))', "
      + "beginRefreshAt: '\(time(refresh))', notAfter: '\(time(until))'}"
  }

  private func causes(answering status: String, after old: String = "status: {}") throws -> [String] {
    try requests.update("\(request), \(old)", status, subresource: "status").causes
  }

  @Test func `a stub request must be signed by its key, which must be strong`() throws {
    var damaged = try CertificateRequest.make(subject: DistinguishedName(), key: key).der
    damaged[damaged.count - 1] ^= 1
    let weak = try CertificateRequest.make(subject: DistinguishedName(), key: .generateRSA2048()).der

    #expect(try requests.create(request).causes == [])
    #expect(try requests.create(Self.spec(stub: [])).causes == ["spec Invalid"])
    for stub in [damaged, weak, [1, 2, 3]] {
      #expect(try requests.create(Self.spec(stub: stub)).causes == ["spec.stubPKCS10Request Invalid"])
    }
  }

  @Test(arguments: [("p1", []), ("p2", ["spec.proofOfPossession Invalid"])] as [(String, [String])])
  func `a bare key must have signed the pod's UID`(signed: String, expected: [String]) throws {
    let proof = Base64.encode(try key.sign(Array(signed.utf8)))
    let spec = Self.spec(
      "pkixPublicKey: '\(Base64.encode(key.publicKey.der))', proofOfPossession: '\(proof)'")
    #expect(try requests.create(spec).causes == expected)
  }

  @Test func `a certificate must be for the requested key and time`() throws {
    #expect(try causes(answering: issued(to: key)) == [])
    for bad in try [issued(to: .generateP256()), issued(to: key, until: 3599), issued(to: key, until: 7201)] {
      #expect(try causes(answering: bad) == ["status.certificateChain Invalid"])
    }
    #expect(try causes(answering: issued(to: key, from: -300)) == ["status.notBefore Invalid"])
    #expect(try causes(answering: issued(to: key, refresh: 3001)) == ["status.beginRefreshAt Invalid"])
  }

  @Test func `a denial is final and comes without a certificate`() throws {
    let denied = "status: {\(conditions("Denied"))}"
    #expect(try causes(answering: denied) == [])
    #expect(try causes(answering: issued(to: key), after: denied) == ["status Invalid"])
    #expect(try causes(answering: issued(to: key).replacing("Issued", with: "Denied")) == ["status Invalid"])
  }
}
