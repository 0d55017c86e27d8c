internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// A Deployment with a disruption budget, whose nodes are drained as kubectl does it.
final class DrainWorkload: Workload {
  private let world: World
  private var isDraining = false

  init(_ world: World) { self.world = world }

  func start() {
    let template = PodManifest(
      app: "quorum", cpuMillis: 100, behavior: ["ready-after": "2s", "stop-time": "3s"])
    let required = world.random.number(in: 2...3)
    world.user("create Deployment quorum with 4 replicas, of which \(required) must be available") {
      try $0.apply(template.workload("Deployment", spec: "replicas: 4"))
      try $0.apply(
        """
        {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: quorum}, \
        spec: {minAvailable: \(required), selector: {matchLabels: {app: quorum}}}}
        """)
    }
  }

  func act() {
    guard !isDraining, let node = world.random.any(of: world.cluster.list(Node.self)) else { return }
    isDraining = true
    setCordon(node.name, true)
    drain(node.name, until: world.cluster.uptime + .seconds(15))
  }

  private func drain(_ node: String, until deadline: Duration) {
    let pods = world.cluster.list(Pod.self, in: "default").filter {
      $0.spec.nodeName == node && !$0.isDeleting && $0.controller.map { $0.kind != "DaemonSet" } ?? false
    }
    guard !pods.isEmpty, !world.isCalm, world.cluster.uptime < deadline else {
      isDraining = false
      return setCordon(node, false)
    }
    for pod in pods where world.cluster.isControlPlaneUp {
      world.user("evict \(pod.name)") { try $0.evict(pod.name) }
    }
    world.cluster.schedule(after: world.random.duration(seconds: 0.2...1.5)) { [unowned self] in
      drain(node, until: deadline)
    }
  }

  private func setCordon(_ node: String, _ isOn: Bool) {
    world.user("\(isOn ? "cordon" : "uncordon") \(node)") {
      try $0.patch(Node.self, node, "spec: {unschedulable: \(isOn)}")
    }
  }
}
