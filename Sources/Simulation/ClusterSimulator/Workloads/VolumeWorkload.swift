internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// Claims that compete for a few volumes.
final class VolumeWorkload: Workload {
  private let world: World
  private var volumes = 0

  init(_ world: World) { self.world = world }

  static func volume(_ name: String, className: String) -> String {
    """
    {apiVersion: v1, kind: PersistentVolume, metadata: {name: \(name)}, spec: {storageClassName: \(className), \
    capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /\(name)}}}
    """
  }

  static func claimSpec(className: String) -> String {
    "{storageClassName: \(className), accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
  }

  func start() { addVolumes() }

  func act() {
    if world.random.chance(0.4) { addVolumes() }
    for _ in 0..<world.random.number(in: 1...3) {
      let name = "data-claim-\(world.random.below(6))"
      guard world.cluster.get(PersistentVolumeClaim.self, name) == nil else {
        world.user("delete \(name)") { try $0.delete(PersistentVolumeClaim.self, name) }
        continue
      }
      let spec = Self.claimSpec(className: "pool")
      world.user("create \(name)") {
        try $0.apply(
          "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: \(name)}, spec: \(spec)}")
      }
    }
  }

  private func addVolumes() {
    for _ in 0..<world.random.number(in: 1...2) {
      volumes += 1
      world.user("create data-volume-\(volumes)") {
        try $0.apply(Self.volume("data-volume-\(volumes)", className: "pool"))
      }
    }
  }
}
