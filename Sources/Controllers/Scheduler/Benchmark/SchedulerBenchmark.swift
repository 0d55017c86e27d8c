import ControllerRuntime
import KubeHelpers
import KubeObject
import KubeTypes

/// Runs the scheduler over generated nodes and pods, without an API server. The caller measures the time.
///
/// The scheduler does all of its own work: it reads each pod, queues it, chooses a node and builds the binding
/// and the event. Every binding succeeds at once.
package struct SchedulerBenchmark: Sendable {
  package enum PodKind: String, CaseIterable, Sendable {
    /// Pods with requests and nothing else.
    case plain
    /// Pods of ReplicaSets, which the default constraints spread over nodes and zones.
    case replicas
    /// Pods that must be spread evenly over the zones.
    case spread
    /// Pods that must not share a node with another of their group.
    case antiAffinity = "anti-affinity"
  }

  private static let time = ComponentTime(now: Timestamp(seconds: 0), uptime: .zero)

  private var scheduler: Scheduler
  private var pods: [PackedObject]

  /// - Parameter groupSize: How many pods have the same labels, as the replicas of one workload do.
  package init(nodes: Int, pods: Int, kind: PodKind, groupSize: Int, configuration: SchedulerConfiguration) {
    precondition(nodes >= 0 && pods >= 0 && groupSize > 0)
    scheduler = Scheduler(configuration: configuration, seed: 1)
    let schedulerName = configuration.profiles[0].name
    self.pods = (0..<pods).map {
      Self.pod($0, group: $0 / groupSize, kind: kind, scheduler: schedulerName).packed
    }
    let objects: [Feed: [PackedObject]] = [
      .nodes: (0..<nodes).map { Self.node($0).packed },
      .replicaSets: kind == .replicas ? (0...pods / groupSize).map { Self.replicaSet($0).packed } : [],
    ]
    _ = scheduler.handle(.started, at: Self.time)
    _ = scheduler.handle(.becameLeader, at: Self.time)
    for feed in Feed.allCases {
      _ = scheduler.handle(
        .watch(feed.id, .replace(objects[feed] ?? [], resourceVersion: "1")), at: Self.time)
    }
    _ = scheduler.handle(.watch(Feed.pods.id, .synchronized), at: Self.time)
  }

  /// Schedules the pods, and returns how many of them were bound.
  package mutating func run() -> Int {
    for pod in pods { _ = scheduler.handle(.watch(Feed.pods.id, .put(pod)), at: Self.time) }
    var bound = 0
    while let deadline = scheduler.deadline, deadline <= Self.time.uptime {
      for case .send(let id, let request, _) in scheduler.handle(.timer, at: Self.time) {
        if request.subresource == "binding" { bound += 1 }
        _ = scheduler.handle(.response(id, .success(.null)), at: Self.time)
      }
    }
    return bound
  }

  private static func metadata(_ name: String, namespace: String = "") -> ObjectMeta {
    ObjectMeta.with {
      $0.name = name
      $0.namespace = namespace
      $0.uid = "uid-of-\(name)"
      $0.resourceVersion = "1"
    }
  }

  private static func selector(_ group: Int) -> LabelSelectorSpec {
    LabelSelectorSpec.with { $0.matchLabels = ["app": "group-\(group)"] }
  }

  private static func node(_ index: Int) -> Node {
    Node.with {
      $0.metadata = metadata("node-\(index)")
      $0.metadata.labels = [Label.hostname: "node-\(index)", Label.zone: "zone-\(index % 3)"]
      $0.status.allocatable = ["cpu": Quantity(32), "memory": Quantity(128 << 30), "pods": Quantity(110)]
    }
  }

  private static func replicaSet(_ group: Int) -> ReplicaSet {
    ReplicaSet.with {
      $0.metadata = metadata("group-\(group)", namespace: "bench")
      $0.spec.selector = selector(group)
    }
  }

  private static func pod(_ index: Int, group: Int, kind: PodKind, scheduler: String) -> Pod {
    var pod = Pod()
    pod.metadata = metadata("pod-\(index)", namespace: "bench")
    pod.metadata.labels = ["app": "group-\(group)"]
    pod.spec.schedulerName = scheduler
    pod.spec.containers = [
      Container.with {
        $0.name = "app"
        $0.image = "registry.k8s.io/pause:3.10"
        $0.resources.requests = ["cpu": Quantity(milli: 100), "memory": Quantity(128 << 20)]
      }
    ]
    switch kind {
    case .plain: break
    case .replicas:
      pod.metadata.ownerReferences = [OwnerReference(controller: replicaSet(group))]
    case .spread:
      let constraint = TopologySpreadConstraint.with {
        $0.maxSkew = 1
        $0.topologyKey = Label.zone
        $0.whenUnsatisfiable = "DoNotSchedule"
        $0.labelSelector = selector(group)
      }
      pod.spec.topologySpreadConstraints = [constraint]
    case .antiAffinity:
      let term = PodAffinityTerm.with {
        $0.topologyKey = Label.hostname
        $0.labelSelector = selector(group)
      }
      let apart = PodAntiAffinity.with { $0.requiredDuringSchedulingIgnoredDuringExecution = [term] }
      pod.spec.affinity = Affinity.with { $0.podAntiAffinity = apart }
    }
    return pod
  }
}
