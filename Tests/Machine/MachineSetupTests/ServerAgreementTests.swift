import KubeClient
import Testing

@testable import MachineSetup

@Suite struct ServerAgreementTests {
  @Test func `a server that is slow is not taken for another copy of the cluster`() {
    let (a, b) = (ServerAddress(host: "a", port: 6443), ServerAddress(host: "b", port: 6443))
    var agreement = ServerAgreement(servers: [a, b], lists: [a: [a, b]])
    #expect(agreement.doubt?.contains("from b, which may be slow") == true)

    agreement.lists[b] = [b]
    #expect(agreement.doubt?.contains("different copies") == true)

    agreement.lists[b] = [a, b]
    #expect(agreement.doubt == nil)
  }
}
