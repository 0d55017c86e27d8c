import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import KubeProxy

@Suite struct FailedServersTests {
  private static let second = "10.244.0.2:8080"
  private var harness: ProxyHarness

  init() throws {
    harness = try ProxyHarness(services: [service("kubernetes")], slices: [slice("1", "2", of: "kubernetes")])
  }

  /// Returns the endpoints whose connections are reset.
  private mutating func publish(_ endpoints: [Int], failed: String, name: String = "kubernetes") throws
    -> [String]?
  {
    let slice = try object(
      """
      metadata:
        namespace: default
        name: \(name)
        labels: {kubernetes.io/service-name: \(name)}
        annotations: {tern.dev/failed-endpoints: "\(failed)"}
      addressType: IPv4
      ports: [{port: 8080}]
      endpoints: [\(endpoints.map { "{addresses: [10.244.0.\($0)]}" }.joined(separator: ", "))]
      """)
    return harness.change(.put(slice), .slices)?.lostConnections?.endpoints.sorted().map(\.description)
  }

  @Test mutating func `each failure of a server resets its connections once`() throws {
    let failure = try publish([1], failed: Self.second)
    let unrelated = try publish([1, 3], failed: Self.second)
    let recovery = try publish([1, 2], failed: "")
    let again = try publish([1], failed: Self.second)

    #expect([failure, unrelated, recovery, again] == [[Self.second], nil, nil, [Self.second]])
  }

  @Test mutating func `a server that leaves keeps its connections until it is named`() throws {
    let (left, named) = (try publish([1], failed: ""), try publish([1], failed: Self.second))

    #expect(left == nil && named == [Self.second])
  }

  @Test mutating func `connections are not reset while they would reach the same server again`() throws {
    let listed = try publish([1, 2], failed: Self.second)
    let removed = try publish([1], failed: Self.second)

    #expect(listed == nil && removed == [Self.second])
  }

  @Test mutating func `the reset is repeated with the replacement after a failed update`() throws {
    harness.refuses = { $0.layout == nil }
    _ = try publish([1], failed: Self.second)

    let replacement = harness.settle()

    #expect(replacement?.layout != nil && replacement?.lostConnections?.endpoints.count == 1)
  }

  @Test mutating func `other slices and malformed items name no server`() throws {
    let foreign = try publish([1], failed: "10.244.0.9:8080", name: "web")
    let mixed = try publish([1], failed: ":,x:1,10.244.0.2,10.244.0.2:70000,[fd00::2]:1")
    let long = try publish([1], failed: String(repeating: Self.second + ",", count: 300))

    #expect(foreign == nil && mixed == ["[fd00::2]:1"] && long == nil)
  }
}
