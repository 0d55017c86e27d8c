import Testing

@testable import NodeSupervisor

@Suite struct NodePreparationTests {
  @Test(arguments: [
    ("# stub\nnameserver 127.0.0.53\noptions edns0\n", true),
    ("nameserver ::1\nnameserver\t192.0.2.1\n", false),
    ("nameserver\nsearch home\n", false),
  ])
  func `a stub resolver is recognized`(text: String, isStub: Bool) {
    #expect(NodePreparation.hasOnlyLoopbackServers(text) == isStub)
  }

  @Test func `the kubelet gets the other resolver file, unless it has a configuration file`() {
    var plan = NodePlan()
    plan.podResolvConf = "/run/resolv.conf"
    #expect(plan.arguments(of: .kubelet).contains("--resolv-conf=/run/resolv.conf"))

    plan.extraArguments[.kubelet] = ["--config=/etc/kubelet.yaml"]

    #expect(!plan.arguments(of: .kubelet).contains("--resolv-conf=/run/resolv.conf"))
  }
}
