import KubeHelpers
import KubeObject
import KubeTypes

/// An unbound claim of a `WaitForFirstConsumer` class, with the ways in which it can get a volume.
struct DelayedClaim: Sendable {
  let claim: PersistentVolumeClaim
  let selectedNode: String?

  /// The volumes that suit the claim, the smallest first.
  private var volumes: [StorageState.VolumeEntry] = []
  /// Local volumes are found by their host name, so that a node is not matched against all of them.
  private var volumesByHost: [String: [Int]] = [:]
  private var otherVolumes: [Int] = []
  private let canProvision: Bool
  private let allowedTopologies: [LabelSelector]
  /// The nodes that have room for the volume, if the driver says so.
  private var nodesWithRoom: [LabelSelector]?

  init(_ claim: PersistentVolumeClaim, class storageClass: StorageClass, in storage: StorageState) {
    self.claim = claim
    selectedNode = claim.selectedNode
    canProvision = !storageClass.provisioner.isEmpty && storageClass.provisioner != StorageClass.noProvisioner
    allowedTopologies = storageClass.allowedTopologies.map { term in
      let requirements = term.matchLabelExpressions.map { LabelRequirement($0.key, .isIn, $0.values) }
      return requirements.isEmpty ? .nothing : LabelSelector(requirements: requirements)
    }
    if storage.driversWithCapacity.contains(storageClass.provisioner) {
      let (className, size) = (storageClass.name, claim.requestedStorage)
      nodesWithRoom = storage.capacities.values
        .filter { $0.className == className && $0.largestVolume.map { $0 >= size } == true }.map(\.nodes)
    }
    guard selectedNode == nil else { return }
    volumes = Self.suitableVolumes(for: claim, in: storage)
    for (index, entry) in volumes.enumerated() {
      if let hosts = entry.nodes.possibleValues(ofLabel: Label.hostname) {
        for host in hosts { volumesByHost[host, default: []].append(index) }
      } else {
        otherVolumes.append(index)
      }
    }
  }

  func volume(on node: NodeInfo, excluding taken: [String]) -> PersistentVolume? {
    guard !volumes.isEmpty else { return nil }
    func isUsable(_ index: Int) -> Bool {
      node.matches(volumes[index].nodes) && (taken.isEmpty || !taken.contains(volumes[index].volume.name))
    }
    let local = node.labels[Label.hostname].flatMap { volumesByHost[$0]?.first(where: isUsable) }
    return [local, otherVolumes.first(where: isUsable)].compactMap(\.self).min().map { volumes[$0].volume }
  }

  func provisioningRejection(on node: NodeInfo) -> Rejection {
    guard canProvision, selectedNode ?? node.name == node.name,
      allowedTopologies.isEmpty || allowedTopologies.contains(where: { $0.matches(node.labels) })
    else { return .noVolumeToBind }
    return nodesWithRoom?.contains { $0.matches(node.labels) } == false ? .storageCapacity : []
  }

  /// A volume that is reserved for the claim is the only choice.
  private static func suitableVolumes(
    for claim: PersistentVolumeClaim, in storage: StorageState
  ) -> [StorageState.VolumeEntry] {
    let matcher = VolumeMatcher(claim)
    let reserved = (storage.volumesByClaim[claim.key] ?? []).sorted().compactMap {
      storage.volumes[$0]?.volume
    }
    if let volume = matcher.bestVolume(among: reserved, on: nil, delaysBinding: true) {
      return [StorageState.VolumeEntry(volume)]
    }
    return (storage.freeVolumesByClass[claim.className] ?? []).compactMap { name in
      storage.volumes[name].flatMap { entry in
        matcher.accepts(available: entry.volume) ? (entry.volume.storageCapacity, name, entry) : nil
      }
    }.sorted { ($0.0, $0.1) < ($1.0, $1.1) }.map(\.2)
  }
}
