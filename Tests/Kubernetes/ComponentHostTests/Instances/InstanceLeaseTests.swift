import KubeObject
import KubeTypes
import Testing

@testable import ComponentHost

@Suite struct InstanceLeaseTests {
  private let election = ObjectKey(namespace: "kube-system", name: "kube-scheduler")

  @Test func `a restarted process takes over the Lease of its instance`() {
    let first = InstanceLease(election: election, identity: "Host-1_10_x")
    let second = InstanceLease(election: election, identity: "Host-1_11_y")

    let created = first.renewed(nil, at: Timestamp(seconds: 100))
    let taken = second.renewed(created, at: Timestamp(seconds: 101))
    let renewed = second.renewed(taken, at: Timestamp(seconds: 102))

    #expect(created.name == "kube-scheduler.host-1" && renewed.key == created.key)
    #expect(renewed.spec.holderIdentity == "Host-1_11_y")
    #expect(renewed.spec.acquireTime?.seconds == 101 && renewed.spec.renewTime?.seconds == 102)
  }

  @Test(arguments: [(300, 20, 2980), (301, 500, 1500), (302, 999, 3001)])
  func `instances renew at the same times`(seconds: Int64, milliseconds: Int, pause: Int) {
    let now = Timestamp(seconds: seconds, nanoseconds: milliseconds * 1_000_000)

    #expect(InstanceLease.pause(at: now) == .milliseconds(pause))
  }

  @Test func `every host name gets a valid Lease name of its own`() {
    let hosts = ["", "a/b", "a b", "master_1", "master_2", "é", String(repeating: "x", count: 300)]

    let names = hosts.map { InstanceLease(election: election, identity: $0 + "_1_x").key.name }

    #expect(Set(names).count == hosts.count)
    #expect(names.allSatisfy { NameRules.dnsSubdomain($0).isEmpty })
  }

  @Test(arguments: [("master_1_10_x", "master_1"), ("host_x", "host"), ("host", "host")])
  func `an identity starts with the name of its instance`(identity: String, name: String) {
    #expect(InstanceLease.instanceName(in: identity) == name)
  }
}
