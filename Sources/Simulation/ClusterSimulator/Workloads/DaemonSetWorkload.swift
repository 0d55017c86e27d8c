internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// A DaemonSet that is updated, and that nodes opt out of by a label.
final class DaemonSetWorkload: Workload {
  static let exclusionLabel = "no-agent"

  private let world: World
  private var template = PodManifest(app: "agent")
  private var versions = 1

  init(_ world: World) { self.world = world }

  func start() {
    let term = "{matchExpressions: [{key: \(Self.exclusionLabel), operator: DoesNotExist}]}"
    template.spec =
      "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [\(term)]}}},"
    template.leavesSilentNode = false
    let spec = "updateStrategy: {rollingUpdate: {maxUnavailable: \(world.random.number(in: 1...2))}}"
    world.user("create DaemonSet agent") { try $0.apply(template.workload("DaemonSet", spec: spec)) }
  }

  func act() {
    switch world.random.below(3) {
    case 0:
      versions += 1
      template.image = "v\(versions)"
      world.roll(DaemonSet.self, "agent", to: template)
    case 1:
      guard let node = world.random.any(of: world.cluster.list(Node.self)) else { return }
      let value = node.labels[Self.exclusionLabel] == nil ? "'true'" : "null"
      world.user("set \(Self.exclusionLabel) of \(node.name) to \(value)") {
        try $0.patch(Node.self, node.name, "metadata: {labels: {\(Self.exclusionLabel): \(value)}}")
      }
    default: world.deleteAnyPod(of: "agent")
    }
  }
}
