import Bytes
import PKI
import Testing

struct CertificateValidationTests {
  private let requests = WriteFixture("CertificateSigningRequest", group: "certificates.k8s.io")
  private let der: [UInt8]
  private let ca: String

  init() throws {
    der = try CertificateRequest.make(subject: DistinguishedName(commonName: "anna"), key: .generateP256())
      .der
    ca = try CertificateAuthority.make(commonName: "ca", notBefore: 0, notAfter: 1).certificate.pem
  }

  private func spec(_ der: [UInt8], signer: String = "a.io/b") -> String {
    let request = Base64.encode(Array(PEM.encode("CERTIFICATE REQUEST", der).utf8))
    return "spec: {signerName: \(signer), usages: [any], request: '\(request)'}"
  }

  @Test func `a new request must be signed by its key, and a stored one can still be denied`() throws {
    let denial = "status: {conditions: [{type: Denied, status: 'True'}]}"
    #expect(try requests.create(spec(der)).causes == [])
    for bad in [der.replacing(Array("anna".utf8), with: Array("otto".utf8)), der + [0], [1, 2, 3]] {
      #expect(try requests.create(spec(bad)).causes == ["spec.request Invalid"])
      #expect(try requests.update(spec(bad), denial, subresource: "approval").causes == [])
    }
  }

  @Test func `the labels of a signer's domain are shorter than those of its path`() throws {
    let long = String(repeating: "a", count: 150)
    #expect(try requests.create(spec(der, signer: "a.io/\(long).\(long)")).causes == [])
    #expect(try requests.create(spec(der, signer: "\(long).io/b")).causes == ["spec.signerName Invalid"])
  }

  @Test func `the status holds only certificates`() throws {
    func causes(_ pem: String) throws -> [String] {
      try requests.update(
        spec(der), "status: {certificate: '\(Base64.encode(Array(pem.utf8)))'}", subresource: "status"
      ).causes
    }
    #expect(try causes("A chain\n" + ca + ca) == [])
    let withHeader = ca.replacing("-----\n", with: "-----\nA: b\n\n", maxReplacements: 1)
    for bad in ["hello", ca + PEM.encode("PRIVATE KEY", der), PEM.encode("CERTIFICATE", der), withHeader] {
      #expect(try causes(bad) == ["status.certificate Invalid"])
    }
  }

  @Test(arguments: [
    ("Other", "Approved", "status", false), ("Approved", "Other", "status", false),
    ("Failed", "Other", "approval", false),
    ("Other", "Failed", "approval", true), ("Approved", "Approved, reason: New", "approval", true),
  ])
  func `only an approver decides, and no decision is removed`(
    old: String, new: String, subresource: String, isAllowed: Bool
  ) throws {
    func status(_ type: String) -> String { "status: {conditions: [{status: 'True', type: \(type)}]}" }
    let causes = try requests.update(status(old), status(new), subresource: subresource).causes
    #expect(causes == (isAllowed ? [] : ["status.conditions Forbidden"]))
  }

  @Test func `a signer's bundle holds distinct CAs`() throws {
    func causes(_ pem: String) throws -> [String] {
      let text = pem.replacing("\n", with: "\\n")
      return try WriteFixture("ClusterTrustBundle", group: "certificates.k8s.io", version: "v1beta1")
        .create("metadata: {name: 'a.io:b:c'}, spec: {signerName: a.io/b, trustBundle: \"\(text)\"}").causes
    }
    #expect(try causes(ca) == [])
    for bad in ["", ca + ca, PEM.encode("CERTIFICATE", der)] {
      #expect(try causes(bad) == ["spec.trustBundle Invalid"])
    }
  }
}
