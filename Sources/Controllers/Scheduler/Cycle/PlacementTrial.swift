package import ControllerRuntime
import KubeHelpers
import KubeObject
package import KubeTypes

/// Tells a controller whether the default scheduler would find room for the replacements of pods, without preemption.
package struct PlacementTrial {
  private var cluster = ClusterState()
  private var reader = ObjectReader()
  private var algorithm = SchedulingAlgorithm(profiles: [SchedulerProfile()], seed: 0)

  package static func register(_ watches: inout Watches) {
    watches.read(Namespace.self)
    watches.read(PersistentVolumeClaim.self)
    watches.read(PersistentVolume.self)
  }

  /// The cache must also have Nodes and Pods. The work grows with the cluster, so use one trial for many pods.
  /// The `avoided` nodes count as cordoned.
  package init(_ cache: Cache, avoiding avoided: Set<String>) {
    for var node in cache.list(Node.self) {
      if avoided.contains(node.name) { node.spec.unschedulable = true }
      cluster.setNode(node.name, to: reader.info(of: node))
    }
    for namespace in cache.list(Namespace.self) {
      _ = cluster.topology.setNamespace(namespace.name, labels: Labels(namespace.labels))
    }
    for claim in cache.list(PersistentVolumeClaim.self) { cluster.storage.claims[claim.key] = claim }
    for volume in cache.list(PersistentVolume.self) { cluster.storage.setVolume(volume.name, to: volume) }
    for pod in cache.list(Pod.self) where !pod.spec.nodeName.isEmpty && !pod.isTerminal {
      cluster.place(reader.info(of: pod), on: pod.spec.nodeName)
    }
  }

  /// Returns whether a copy of the pod fits another node while the pod terminates. If so, the copy takes that room.
  package mutating func replace(_ pod: Pod) -> Bool {
    guard pod.spec.schedulerName == algorithm.profiles[0].name else { return false }
    let terminating = pod.with { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) }
    cluster.place(reader.info(of: terminating), on: pod.spec.nodeName)
    var copy = reader.request(of: pod, profile: 0)
    copy.info.key = ObjectKey(namespace: pod.namespace, name: pod.name + "/replacement")
    guard case .place(let node, _, _) = algorithm.decide(copy, in: &cluster), node != pod.spec.nodeName else {
      cluster.place(reader.info(of: pod), on: pod.spec.nodeName)
      return false
    }
    cluster.place(copy.info, on: node)
    return true
  }
}
