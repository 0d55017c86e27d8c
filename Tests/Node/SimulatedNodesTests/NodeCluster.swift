import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import SimulatedNodes
import Testing

/// A cluster with simulated nodes and nothing else.
struct NodeCluster {
  let cluster: InMemoryCluster
  let process: HostedProcess

  /// The Lease is long by default, so that minutes pass quickly.
  init(count: Int = 1, seed: UInt64 = 1, _ configure: (inout SimulatedNodes.Settings) -> Void = { _ in })
    throws
  {
    var settings = SimulatedNodes.Settings(count: count)
    settings.leaseDuration = .seconds(400)
    configure(&settings)
    cluster = try InMemoryCluster(seed: seed)
    process = cluster.start("nodes", as: .administrator) { [settings] in SimulatedNodes(settings) }
    try advance(0)
  }

  /// Creates a pod on node-1. `container` and `spec` are entries of YAML flow mappings.
  func add(
    _ name: String = "web", image: String = "nginx", container: String = "", spec: String = "",
    annotations: String = ""
  ) throws {
    try cluster.apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: \(name), annotations: {\(annotations)}}
      spec: {nodeName: node-1, containers: [{name: main, image: "\(image)", \(container)}], \(spec)}
      """)
    try advance(0)
  }

  func advance(_ seconds: Double) throws { try cluster.advance(by: .seconds(seconds)) }

  func pod(_ name: String = "web") throws -> Pod { try #require(cluster.get(Pod.self, name)) }

  func main(_ name: String = "web") throws -> ContainerStatus {
    try #require(pod(name).status.containerStatuses.first)
  }

  func node() throws -> Node { try #require(cluster.get(Node.self, "node-1")) }

  func annotate(_ key: String, _ value: String) throws {
    _ = try cluster.update(Pod.self, "web") { $0.metadata.annotations["simulated.tern.dev/" + key] = value }
    try advance(0)
  }
}
