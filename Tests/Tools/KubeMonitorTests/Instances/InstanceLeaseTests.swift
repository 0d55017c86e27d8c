import KubeObject
import KubeTypes
import Testing

@testable import KubeMonitor

@Suite struct InstanceLeaseTests {
  private let election = ObjectKey(namespace: "kube-system", name: "kube-scheduler")

  @Test func `a restarted process takes over the Lease of its instance`() throws {
    let first = try #require(InstanceLease(election: election, identity: "Host-1_10_x"))
    let second = try #require(InstanceLease(election: election, identity: "Host-1_11_y"))

    let created = first.renewed(nil, at: Timestamp(seconds: 100))
    let taken = second.renewed(created, at: Timestamp(seconds: 101))
    let renewed = second.renewed(taken, at: Timestamp(seconds: 102))

    #expect(created.name == "kube-scheduler.host-1" && renewed.key == created.key)
    #expect(renewed.spec.holderIdentity == "Host-1_11_y")
    #expect(renewed.spec.acquireTime?.seconds == 101 && renewed.spec.renewTime?.seconds == 102)
  }

  @Test(arguments: ["_1_x", "a/b_1_x", "a b_1_x"])
  func `a name that no object can have is refused`(identity: String) {
    #expect(InstanceLease(election: election, identity: identity) == nil)
  }
}
