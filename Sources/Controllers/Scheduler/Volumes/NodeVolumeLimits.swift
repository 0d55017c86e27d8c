import KubeHelpers
import KubeObject
import KubeTypes

/// Keeps the number of volumes that are attached to a node within what each CSI driver allows there.
struct NodeVolumeLimits: Sendable {
  private struct Attachable: Hashable {
    var driver: String
    var id: String
  }

  private let wanted: Set<Attachable>

  init(_ pod: PodInfo, in storage: StorageState) {
    wanted = Self.attachables(claims: pod.claimKeys, disks: pod.footprint.value.disks, in: storage)
  }

  func filter(_ candidates: inout Candidates, in cluster: ClusterState) {
    guard !wanted.isEmpty, !cluster.storage.attachLimits.isEmpty else { return }
    candidates.filter { fits($0, in: cluster) ? [] : .volumeLimit }
  }

  private func fits(_ slot: NodeSlot, in cluster: ClusterState) -> Bool {
    let (node, storage) = (cluster.nodes.names[slot], cluster.storage)
    guard let limits = storage.attachLimits[node], let lowest = wanted.compactMap({ limits[$0.driver] }).min()
    else { return true }
    let (claims, disks) = (cluster.nodes.claims[slot].keys, cluster.nodes.usages[slot].disks.keys)
    let attachments = storage.attachedVolumes[node] ?? [:]
    // Most nodes are so far from their limits that their volumes need not be looked up.
    if claims.count + disks.count + attachments.count + wanted.count <= lowest { return true }

    var attached = Self.attachables(claims: claims, disks: disks, in: storage)
    let added = wanted.subtracting(attached)
    // A volume stays attached for a while after its last pod has gone.
    attached.formUnion(
      attachments.keys.compactMap { storage.volumes[$0].flatMap { Self.attachable($0.volume) } })
    attached.formUnion(added)
    return added.allSatisfy { volume in
      attached.count { $0.driver == volume.driver } <= limits[volume.driver] ?? .max
    }
  }

  private static func attachables(
    claims: some Sequence<ObjectKey>, disks: some Sequence<InlineDisk>, in storage: StorageState
  ) -> Set<Attachable> {
    var all = Set(disks.compactMap(attachable))
    for key in claims {
      guard let claim = storage.claims[key] else { continue }
      if let volume = storage.volumes[claim.spec.volumeName]?.volume {
        if let known = attachable(volume) { all.insert(known) }
      } else if let provisioner = storage.classes[claim.className]?.provisioner {
        all.insert(
          Attachable(driver: CSIMigration.driver(forPlugin: provisioner) ?? provisioner, id: "claim \(key)"))
      }
    }
    return all
  }

  private static func attachable(_ disk: InlineDisk) -> Attachable? {
    CSIMigration.driver(forPlugin: disk.plugin).map { Attachable(driver: $0, id: disk.id) }
  }

  private static func attachable(_ volume: PersistentVolume) -> Attachable? {
    if let source = volume.spec.csi { return Attachable(driver: source.driver, id: source.volumeHandle) }
    let driver = CSIMigration.plugin(of: volume).flatMap(CSIMigration.driver(forPlugin:))
    return driver.map { Attachable(driver: $0, id: "volume \(volume.name)") }
  }
}
