import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import Admission

struct NodeIsolationTests {
  private let kubelet = UserInfo(name: "system:node:n1", groups: ["system:nodes"])
  private let cluster: Cluster

  init() throws {
    let ready = """
      spec: {podCIDRs: [10.244.2.0/24]}, status: {conditions: [{type: Ready, status: 'True'}],
      addresses: [{type: InternalIP, address: 192.0.2.2}, {type: ExternalIP, address: 192.0.2.99}]}
      """
    cluster = try Cluster([
      (.nodes, Self.object(ready, "n2")), (.nodes, Self.object(Self.status("192.0.2.3"), "dead")),
      (resource("networking.k8s.io", "servicecidrs"), Self.object("spec: {cidrs: [10.96.0.0/12]}")),
    ])
  }

  private static func object(_ fields: String, _ name: JSONValue = "n1") throws -> JSONValue {
    var object = try YAML.parse(Array("{\(fields)}".utf8))
    object.set("metadata", "name", to: name)
    return object
  }

  private static func status(_ address: String, type: String = "InternalIP") -> String {
    "status: {addresses: [{type: \(type), address: '\(address)'}]}"
  }

  @Test(arguments: [
    ("metadata: {annotations: {tern.dev/machine-state: removed}}", "tern.dev/machine-state"),
    ("metadata: {ownerReferences: [{name: a}]}", "ownerReferences"),
    ("spec: {podCIDRs: [0.0.0.0/1]}", "podCIDRs"),
    ("metadata: {annotations: {alpha.kubernetes.io/provided-node-ip: 127.0.0.1}}", "cannot reach"),
    (status("::ffff:127.0.0.1"), "cannot reach"), (status("169.254.0.7", type: "Hostname"), "cannot reach"),
  ])
  func `a node can keep what only others may write`(fields: String, reason: String) async throws {
    let (bare, node) = try (Self.object(""), Self.object(fields))

    #expect(await cluster.refusal(node, .nodes, by: kubelet).contains(reason))
    #expect(await cluster.refusal(node, .nodes, old: bare, by: kubelet).contains(reason))
    #expect(await cluster.refusal(node, .nodes, old: bare) == "")
    #expect(await cluster.refusal(node, .nodes, old: node, by: kubelet) == "")
  }

  @Test func `a node can cordon itself, but not uncordon itself`() async throws {
    let (open, cordoned) = try (Self.object(""), Self.object("spec: {unschedulable: true}"))

    #expect(await cluster.refusal(cordoned, .nodes, old: open, by: kubelet) == "")
    #expect(await cluster.refusal(open, .nodes, old: cordoned, by: kubelet).hasSuffix("uncordon itself"))
  }

  @Test(arguments: [
    ("192.0.2.2", false), ("10.244.2.7", false), ("10.96.0.1", false), ("192.0.2.3", true),
    ("192.0.2.99", true),
  ])
  func `a node can move only to an address that is free`(address: String, isAllowed: Bool) async throws {
    let (old, new) = try (Self.object(Self.status("192.0.2.1")), Self.object(Self.status(address)))

    #expect(
      await cluster.refusal(new, .nodes, old: old, subresource: "status", by: kubelet).isEmpty == isAllowed)
  }

  @Test(arguments: [("192.0.2.2", true), ("10.244.2.7", false), ("10.100.0.5", true)])
  func `a new node cannot take the address of a pod`(address: String, isAllowed: Bool) async throws {
    let node = try Self.object(Self.status(address))

    #expect(await cluster.refusal(node, .nodes, by: kubelet).isEmpty == isAllowed)
  }

  @Test(arguments: [("127.0.0.1", false), ("fe80::1", false), ("10.244.1.7", true)])
  func `a pod IP must be reachable`(address: String, isAllowed: Bool) async {
    let old = pod("web", ["nodeName": "n1"])
    var new = old
    new.set("status", "podIPs", to: [["ip": .string(address)]])

    #expect(
      await cluster.refusal(new, .pods, old: old, subresource: "status", by: kubelet).isEmpty == isAllowed)
  }
}
