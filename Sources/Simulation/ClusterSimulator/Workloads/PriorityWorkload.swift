internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// More large pods of a low priority than fit, urgent ones that preempt them, and pods that avoid each other.
final class PriorityWorkload: Workload {
  private let world: World

  init(_ world: World) { self.world = world }

  private var nodes: Int { world.machines.processes.count }

  func start() {
    let term = "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: loner}}}"
    let affinity = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [\(term)]}},"
    world.user("create ReplicaSets filler, urgent and loner") { cluster in
      for (name, value, cpu, replicas) in [("filler", -10, 1500, 2 * nodes + 1), ("urgent", 1000, 1400, 0)] {
        try cluster.apply(
          "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: \(name)}, value: \(value)}"
        )
        let template = PodManifest(app: name, cpuMillis: cpu, spec: "priorityClassName: \(name),")
        try cluster.apply(template.workload("ReplicaSet", spec: "replicas: \(replicas)"))
      }
      try cluster.apply(PodManifest(app: "loner", spec: affinity).workload("ReplicaSet", spec: "replicas: 0"))
    }
  }

  func act() {
    switch world.random.below(5) {
    case 0, 1: world.scale(ReplicaSet.self, "urgent", to: world.random.number(in: 0...3))
    case 2: world.scale(ReplicaSet.self, "filler", to: world.random.number(in: 0...2 * nodes + 1))
    case 3: world.scale(ReplicaSet.self, "loner", to: world.random.number(in: 0...nodes + 1))
    default: world.deleteAnyPod(of: "filler")
    }
  }
}
