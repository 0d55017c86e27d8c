internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// A namespace that is filled, deleted while its pods run, and made again.
final class NamespaceWorkload: Workload {
  private let world: World

  init(_ world: World) { self.world = world }

  func start() { createNamespace() }

  func act() {
    guard let namespace = world.cluster.get(Namespace.self, "team") else { return createNamespace() }
    if !namespace.isDeleting { world.user("delete namespace team") { try $0.delete(Namespace.self, "team") } }
  }

  private func createNamespace() {
    // The pods outlast the namespace controller's first pass.
    let template = PodManifest(app: "guest", behavior: ["stop-time": "8s"])
    world.user("create namespace team with a Deployment and a ConfigMap") {
      try $0.apply("{apiVersion: v1, kind: Namespace, metadata: {name: team}}")
      try $0.apply("{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: team}}")
      try $0.apply(template.workload("Deployment", in: "team", spec: "replicas: 2"))
    }
  }
}
