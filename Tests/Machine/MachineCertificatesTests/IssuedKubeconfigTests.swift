import Bytes
import KubeObject
import MachineState
import PKI
import Testing

@testable import MachineCertificates

@Suite struct IssuedKubeconfigTests {
  private let master = TemporaryMaster()

  private func issue(_ user: String, groups: [String] = [], lifetime: Int64 = 3600) throws -> IssuedKubeconfig
  {
    try master.ensure()
    return try IssuedKubeconfig(
      .init(user: user, groups: groups, lifetime: lifetime), from: master.layout.credentials,
      now: TemporaryMaster.start)
  }

  @Test func `it has the user, the groups, the expiry and the cluster's address`() throws {
    let file = try YAML.parse(issue("ann: #1", groups: ["dev", "ops"]).contents)

    let encoded = file.array(at: "users")[0].string(at: "user", "client-certificate-data")
    let certificate = try Certificate.all(pem: Base64.decode(encoded.utf8) ?? [])[0]
    #expect(certificate.subject == DistinguishedName(commonName: "ann: #1", organizations: ["dev", "ops"]))
    #expect(certificate.notAfter == TemporaryMaster.start + 3600)
    #expect(certificate.isIssued(by: try master.certificates("kubernetes/ca.crt")[0]))
    #expect(file.array(at: "clusters")[0].string(at: "cluster", "server") == "https://10.0.0.1:6443")
  }

  @Test(arguments: ["", "system:masters", "system:node:a", "kubeadm:cluster-admins", "a\nb"])
  func `a name that is reserved or malformed is refused`(name: String) {
    #expect(IssuedKubeconfig.Request(user: name, groups: [], lifetime: 1).problem != nil)
    #expect(IssuedKubeconfig.Request(user: "ann", groups: ["dev", name], lifetime: 1).problem != nil)
  }

  @Test func `it does not outlast the CA`() {
    let error = #expect(throws: (any Error).self) { try issue("ann", lifetime: 11 * 365 * 86400) }
    #expect(String(describing: error).contains("the CA expires in"))
  }
}
