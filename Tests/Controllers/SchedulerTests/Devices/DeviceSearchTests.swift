import InMemoryCluster
import KubeTypes
import Testing

/// A claim for twelve devices of different groups, and 25 nodes with eleven groups, which no count rules out.
@Suite struct DeviceSearchTests {
  private let cluster: InMemoryCluster

  init() throws {
    cluster = try .withDevices()
    for number in 3...25 { try cluster.addNode(number: number) }
    for number in 1...25 { try publish(groups: 11, on: "n\(number)") }
  }

  /// Taints and tolerations use up the budgets in little time.
  private func publish(groups: Int, on node: String) throws {
    let taints = (1...4).map { "{key: t\($0), effect: NoSchedule}" }.joined(separator: ",")
    let devices = (1...31).map {
      "{name: d\($0), attributes: {group: {int: \($0 % groups)}}, taints: [\(taints)]}"
    }
    try cluster.publish(devices.joined(separator: ","), on: node)
  }

  private func claim() throws -> String {
    let tolerations = ["{operator: Exists}"] + (1...15).map { "{key: t\($0), operator: Exists}" }
    return try cluster.claim(
      "one", request("r", "count: 12, tolerations: [\(tolerations.joined(separator: ","))]"),
      more: "constraints: [{distinctAttribute: x.io/group}]")
  }

  @Test(arguments: ["n9", "n25"])
  func `nodes that use up their budgets hide no other`(free: String) throws {
    try publish(groups: 12, on: free)

    _ = try claim()
    try cluster.advance(by: .seconds(5))

    #expect(try cluster.outcome("one") == free)
  }

  @Test func `a long search pauses for other pods, and then ends`() throws {
    #expect(try claim() == "")
    #expect(try cluster.schedule("other").hasPrefix("n"))

    try cluster.advance(by: .seconds(5))

    #expect(try cluster.outcome("one").contains("25 node(s) took too much work"))
  }

  @Test func `a search that has failed before pauses for longer`() throws {
    _ = try claim()
    try cluster.advance(by: .seconds(5))

    try publish(groups: 10, on: "n1")
    try cluster.settle()
    for number in 1...25 { try cluster.publish("{name: only}", on: "n\(number)") }
    try cluster.advance(by: .milliseconds(1500))

    #expect(try cluster.outcome("one").contains("25 node(s) took too much work"))
    try cluster.advance(by: .seconds(10))
    #expect(try cluster.outcome("one").contains("25 cannot allocate all claims"))
  }

  @Test func `a node that gets the devices during a pause is searched again`() throws {
    #expect(try claim() == "")

    try publish(groups: 12, on: "n1")
    try cluster.advance(by: .seconds(10))

    #expect(try cluster.outcome("one") == "n1")
  }
}
