import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

func view<Object: View>(_ yaml: String) throws -> Object { Object(try YAML.parse(Array(yaml.utf8))) }

/// The manifest of a workload named web. `spec` holds more fields of the spec, in YAML's flow style.
func manifest(_ kind: String, _ spec: String = "", podSpec: String = "") -> String {
  let isLegacy = kind == "ReplicationController"
  return """
    apiVersion: \(isLegacy ? "v1" : "apps/v1")
    kind: \(kind)
    metadata: {name: web}
    spec: {
      selector: \(isLegacy ? "{app: web}" : "{matchLabels: {app: web}}"),
      template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: v1}], \(podSpec)}},
      \(spec)}
    """
}

extension Pod {
  var image: String { spec.containers[0].image }
}

extension InMemoryCluster {
  /// A settled cluster with the workload controllers, and a kubelet that starts all pods but those of the
  /// image `broken`.
  static func running(
    _ yaml: String, nodes: Int = 0, seed: UInt64 = 1, settings: WorkloadControllerSet.Settings = .init()
  ) throws -> InMemoryCluster {
    let cluster = try InMemoryCluster(controllers: WorkloadControllerSet.all(settings), seed: seed)
    cluster.kubelet = FakeKubelet(node: "node-0") { $0.image != "broken" }
    for index in 0..<nodes { try cluster.addNode("node-\(index)") }
    try cluster.apply(yaml)
    try cluster.settle()
    return cluster
  }

  var pods: [Pod] { list(Pod.self) }

  func web<Object: ResourceView>(_ type: Object.Type) throws -> Object { try #require(get(type, "web")) }

  /// Patches the workload, and lets the controllers settle.
  func change(_ type: (some ResourceView).Type, _ patch: String) throws {
    try self.patch(type, "web", patch)
    try settle()
  }

  func setImage(_ type: (some ResourceView).Type, _ image: String) throws {
    try change(type, "spec: {template: {spec: {containers: [{name: main, image: \(image)}]}}}")
  }

  /// The creations and deletions of pods since the last call, as in `delete web-2`.
  func takePodWrites() -> [String] {
    takeWrites().map { $0.split(separator: " ") }.filter { $0[1] == "pods" }
      .map { "\($0[0]) \($0[2].dropFirst("default/".count))" }
  }

  /// Does to the workload's dependents what the garbage collector does for `--cascade=orphan`.
  func orphan(_ type: (some ResourceView).Type) throws {
    for object in list(type) { try update(type, object.name) { $0.metadata.ownerReferences = [] } }
  }
}

/// Follows all writes of pods, and keeps the most pods and the fewest ready ones that there were at any
/// moment.
final class PodExtremes {
  private(set) var mostPods = 0
  private(set) var fewestReady = Int.max

  init(of cluster: InMemoryCluster) {
    var live = Dictionary(uniqueKeysWithValues: cluster.pods.filter(\.isActive).map { ($0.uid, $0.isReady) })
    cluster.onRequest = { record in
      for (old, new) in record.changes.compactMap({ $0.views(Pod.self) }) {
        if let old { live[old.uid] = nil }
        if let new, new.isActive { live[new.uid] = new.isReady }
        self.mostPods = max(self.mostPods, live.count)
        self.fewestReady = min(self.fewestReady, live.values.count { $0 })
      }
    }
  }
}
