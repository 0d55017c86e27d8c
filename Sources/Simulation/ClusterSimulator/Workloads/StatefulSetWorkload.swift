internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// A StatefulSet with a claim for each pod, which is scaled and updated.
final class StatefulSetWorkload: Workload {
  private static let maxReplicas = 4

  private let world: World
  private var template = PodManifest(app: "db")
  private var versions = 1

  init(_ world: World) { self.world = world }

  func start() {
    // The volumes are bound by the binder alone, or by the scheduler when the pod is placed.
    let mode = world.random.pick(["Immediate", "WaitForFirstConsumer"])
    let isProvisioned = world.random.chance(0.5)
    let provisioner = isProvisioned ? "tern.dev/simulated" : "kubernetes.io/no-provisioner"
    let retention = isProvisioned ? world.random.pick(["Retain", "Delete"]) : "Retain"
    let policies =
      "podManagementPolicy: \(world.random.pick(["OrderedReady", "OrderedReady", "Parallel"])), "
      + "persistentVolumeClaimRetentionPolicy: {whenScaled: \(retention)}"
    world.user("create StatefulSet db with \(policies), on volumes of \(provisioner), \(mode)") { cluster in
      try cluster.apply(
        """
        {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: db}, \
        provisioner: \(provisioner), volumeBindingMode: \(mode)}
        """)
      for index in 0...Self.maxReplicas where !isProvisioned {
        try cluster.apply(VolumeWorkload.volume("db-data-\(index)", className: "db"))
      }
      let claims = "[{metadata: {name: data}, spec: \(VolumeWorkload.claimSpec(className: "db"))}]"
      let spec = "replicas: 3, serviceName: db, \(policies), volumeClaimTemplates: \(claims)"
      try cluster.apply(template.workload("StatefulSet", spec: spec))
    }
  }

  func act() {
    switch world.random.below(3) {
    case 0:
      versions += 1
      template.image = "v\(versions)"
      world.roll(StatefulSet.self, "db", to: template)
    case 1: world.scale(StatefulSet.self, "db", to: world.random.number(in: 0...Self.maxReplicas))
    default: world.deleteAnyPod(of: "db")
    }
  }
}
