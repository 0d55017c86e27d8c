import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import NodeControllers

struct NodeIPAMTests {
  private func settings(_ ranges: [String], services: [String] = []) -> NodeControllerSet.Settings {
    var settings = NodeControllerSet.Settings()
    settings.clusterCIDRs = ranges.compactMap { CIDR($0) }
    settings.serviceCIDRs = services.compactMap { CIDR($0) }
    return settings
  }

  private func cidrs(in cluster: InMemoryCluster) -> [[String]] {
    cluster.list(Node.self).map(\.spec.podCIDRs)
  }

  @Test func dualStackNodesGetOneOfEachAroundServicesAndExistingNodes() throws {
    let cluster = try InMemoryCluster()
    try cluster.apply("{apiVersion: v1, kind: Node, metadata: {name: z}, spec: {podCIDRs: [10.0.2.0/24]}}")
    try cluster.addNode("a")
    try cluster.addNode("b")
    cluster.start([NodeIPAMController(settings(["10.0.0.0/16", "fd00::/48"], services: ["10.0.0.0/23"]))])
    try cluster.settle()
    #expect(
      cidrs(in: cluster) == [
        ["10.0.3.0/24", "fd00::/64"], ["10.0.4.0/24", "fd00:0:0:1::/64"], ["10.0.2.0/24"],
      ])
    #expect(cluster.list(Node.self).allSatisfy { $0.annotations.isEmpty })
  }

  @Test func aNodeWaitsUntilACIDRIsReleased() throws {
    let cluster = try InMemoryCluster(controllers: [NodeIPAMController(settings(["10.0.0.0/23"]))])
    for name in ["a", "b", "c"] {
      try cluster.addNode(name)
      try cluster.settle()
    }
    #expect(cidrs(in: cluster) == [["10.0.0.0/24"], ["10.0.1.0/24"], []])
    #expect(cluster.events.map(\.reason) == ["CIDRNotAvailable"])

    try cluster.delete(Node.self, "a")
    try cluster.settle()
    #expect(cidrs(in: cluster) == [["10.0.1.0/24"], ["10.0.0.0/24"]])
  }

  @Test func aLateWriteOfTheFormerLeaderCannotDuplicateACIDR() throws {
    let cluster = try InMemoryCluster(controllers: [NodeIPAMController(settings(["10.0.0.0/16"]))])
    try cluster.settle()
    var late: APIRequest?
    cluster.intercept = { request in
      late = request
      return .internalError("held back")
    }
    try cluster.addNode("b")
    try cluster.advance(by: .zero)
    cluster.process("controller-manager")?.kill()
    cluster.intercept = nil
    try cluster.addNode("a")

    // The held request arrives right after the new leader has given out its first CIDR.
    cluster.onRequest = { [unowned cluster] record in
      guard record.request.body?["spec"] != nil, let request = late else { return }
      late = nil
      _ = try? cluster.send(request)
    }
    cluster.process("controller-manager")?.restart()
    try cluster.settle()

    #expect(late == nil)
    #expect(cidrs(in: cluster) == [["10.0.0.0/24"], ["10.0.1.0/24"]])
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func lostResponsesAndRestartsNeitherDuplicateNorLeak(seed: UInt64) throws {
    let cluster = try InMemoryCluster(
      controllers: [NodeIPAMController(settings(["10.0.0.0/21"]))], seed: seed)
    let manager = try #require(cluster.process("controller-manager"))
    manager.network.maxDelay = .milliseconds(300)
    manager.network.responseLoss = 0.3
    for index in 0..<8 {
      try cluster.addNode("n\(8 - index)")
      try cluster.advance(by: .milliseconds(400))
      if index % 3 == 2 { manager.restart() }
    }
    try cluster.advance(by: .seconds(60))
    #expect(Set(cidrs(in: cluster).joined()).count == 8)
  }

  @Test func impossibleSettingsAreExplained() {
    #expect(settings(["10.0.0.0/8", "fd00::/48"]).problem == nil)
    #expect(settings(["10.0.0.0/8", "11.0.0.0/8"]).problem?.hasPrefix("--cluster-cidr takes") == true)
    #expect(settings(["10.0.0.0/25"]).problem?.hasSuffix("between 25 and 32, not 24") == true)
    #expect(settings(["fd00::/8"]).problem?.hasSuffix("between 8 and 32, not 64") == true)
  }

  @Test func aBlockIsFreeOnlyWhenItsLastOccupantHasLeft() throws {
    var pool = try #require(CIDRPool(CIDR("10.0.0.0/24")!, maskSize: 24))
    for text in ["10.0.0.128/25", "0.0.0.0/0", "::/0"] { pool.occupy(CIDR(text)!) }
    pool.occupy(CIDR("0.0.0.0/0")!, times: -1)
    #expect(pool.nextFree() == nil)
    pool.occupy(CIDR("10.0.0.128/25")!, times: -1)
    #expect(pool.nextFree()?.text == "10.0.0.0/24")
  }
}
