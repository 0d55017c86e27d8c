import ControllerRuntime
import HostNetworking
import KubeObject
import KubeTypes
import SelfFencing
import Testing

@Suite struct NodeFencingControllerTests {
  private let lost = Fixtures.node(
    "a", .unknown, [FencingKey.promise: Fixtures.promise().text, FencingKey.request: "7-1"])

  private func update(_ node: Node, report: String = "7-1:2:1+2", _ status: ConditionStatus = .true) -> Node?
  {
    let first = Fixtures.node("b", .true, [FencingKey.report: "7-1:1:1+2"])
    return Fixtures.update(
      in: Fixtures.cache([node, first, Fixtures.node("c", status, [FencingKey.report: report])]))
  }

  @Test(arguments: ["", "7-1:2", "7-1:3:1+3", "7-1:2:4+2", "7-0:2:1+2"])
  func `all witnesses must attest the same round`(report: String) {
    #expect(update(lost, report: report) == nil)
  }

  @Test func `a new boot, a withdrawal or the loss of many ends the request`() throws {
    let rebooted = lost.with { $0.status.nodeInfo.bootID = "2" }
    let withdrawn = lost.with { $0.metadata.annotations[FencingKey.promise] = nil }

    for result in [update(rebooted), update(withdrawn), update(lost, .unknown)] {
      let node = try #require(result)
      #expect(node.spec.taints.isEmpty)
      #expect(node.annotations[FencingKey.request] == nil)
    }
  }

  @Test func `a node that has gone off with the cluster is not fenced`() throws {
    let node = try #require(update(lost.with { $0.metadata.annotations[PowerKey.shutdown] = "1" }))

    #expect(node.spec.taints.isEmpty && node.annotations[FencingKey.request] == nil)
  }

  @Test func `its own taint goes after a boot, once pods and attachments are gone`() throws {
    var node = try #require(update(lost))
    #expect(update(node) == nil)

    node.status.nodeInfo.bootID = "2"
    var (withPod, withAttachment) = (Fixtures.cache([node]), Fixtures.cache([node]))
    _ = withPod.put(Pod.with { ($0.metadata.name, $0.spec.nodeName) = ("db", "a") })
    _ = withAttachment.put(VolumeAttachment.with { ($0.metadata.name, $0.spec.nodeName) = ("data", "a") })
    #expect(Fixtures.update(in: withPod) == nil)
    #expect(Fixtures.update(in: withAttachment) == nil)
    #expect(update(node)?.spec.taints.isEmpty == true)

    node.spec.taints[0].value = "nodeshutdown"
    #expect(update(node) == nil)
  }
}
