internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// Pods whose ResourceClaims compete for a few devices: one on each of the first nodes, and one that all nodes reach.
/// Each pod has one claim for one device, which is its own or shared with other pods.
final class DeviceWorkload: Workload {
  private static let request = "{devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}"

  private let world: World

  init(_ world: World) { self.world = world }

  func start() {
    create("DeviceClass", "gpu", spec: "{}")
    create("ResourceClaimTemplate", "gpu-own", spec: "{spec: \(Self.request)}")
    create("ResourceClaim", "gpu-shared", spec: Self.request)
    publish(pool: "fabric", reach: "allNodes: true")
    for node in world.cluster.list(Node.self).prefix(2) {
      publish(pool: node.name, reach: "nodeName: \(node.name)")
    }
    act()
  }

  func act() {
    for _ in 0..<world.random.number(in: 1...4) {
      let name = "gpu-\(world.random.below(8))"
      guard world.cluster.get(Pod.self, name) == nil else {
        world.user("delete pod \(name)") { try $0.delete(Pod.self, name) }
        continue
      }
      let source =
        world.random.chance(0.3) ? "resourceClaimName: gpu-shared" : "resourceClaimTemplateName: gpu-own"
      let manifest = PodManifest(app: "gpu", spec: "resourceClaims: [{name: gpu, \(source)}],")
      world.user("create pod \(name)") { try $0.apply(manifest.pod(named: name)) }
    }
  }

  private func publish(pool: String, reach: String) {
    create(
      "ResourceSlice", "gpu-\(pool)",
      spec:
        "{driver: example.com, \(reach), pool: {name: \(pool), resourceSliceCount: 1}, devices: [{name: a}]}")
  }

  private func create(_ kind: String, _ name: String, spec: String) {
    world.user("create \(kind) \(name)") {
      try $0.apply(
        "{apiVersion: resource.k8s.io/v1, kind: \(kind), metadata: {name: \(name)}, spec: \(spec)}")
    }
  }
}
