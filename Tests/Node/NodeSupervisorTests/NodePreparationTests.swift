import Foundation
import Testing

@testable import NodeSupervisor

@Suite struct NodePreparationTests {
  @Test func `only those CNI results go that a power loss has emptied, and only Tern's`() throws {
    let (files, directory) = (FileManager.default, NSTemporaryDirectory() + UUID().uuidString)
    try files.createDirectory(atPath: directory, withIntermediateDirectories: true)
    defer { try? files.removeItem(atPath: directory) }
    for (name, text) in ["tern-a-eth0": "", "tern-b-eth0": "{}", "podman-c-eth0": ""] {
      try text.write(toFile: directory + "/" + name, atomically: false, encoding: .utf8)
    }

    NodePreparation.removeEmptyResults(in: directory)

    #expect(try files.contentsOfDirectory(atPath: directory).sorted() == ["podman-c-eth0", "tern-b-eth0"])
  }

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
