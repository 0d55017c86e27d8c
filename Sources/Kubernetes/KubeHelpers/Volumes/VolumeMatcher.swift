internal import KubeObject
package import KubeTypes
internal import PlantedBugs

/// What a claim demands of a volume, read once so that many volumes can be compared with it.
package struct VolumeMatcher: Sendable {
  private let claim: PersistentVolumeClaim
  private let className: String
  private let storage: Quantity
  private let accessModes: [String]
  private let volumeMode: String
  private let attributesClass: String
  private let selector: LabelSelector

  package init(_ claim: PersistentVolumeClaim) {
    self.claim = claim
    className = claim.className
    storage = claim.requestedStorage
    accessModes = claim.spec.accessModes
    volumeMode = claim.spec.volumeMode ?? "Filesystem"
    attributesClass = claim.spec.volumeAttributesClassName ?? ""
    selector = claim.spec.selector.map { (try? LabelSelector($0)) ?? .nothing } ?? .everything
  }

  /// Returns the volume that is reserved for the claim, or else the smallest available one that fits.
  ///
  /// - node: where the volume must be reachable. If the reserved volume is not, there is no match.
  /// - delaysBinding: without a node, only a reserved volume matches, because the choice is the scheduler's.
  package func bestVolume(
    among volumes: some Sequence<PersistentVolume>, on node: Node?, excluding excluded: Set<String> = [],
    delaysBinding: Bool
  ) -> PersistentVolume? {
    var best: (volume: PersistentVolume, capacity: Quantity)?
    for volume in volumes where !excluded.contains(volume.name) {
      if volume.isBound(to: claim) {
        // Whoever reserved the volume has overruled class and selector.
        guard canHoldClaim(volume), node != nil || hasAccessModes(volume) else { continue }
        return node.map { volume.isReachable(from: $0) } ?? true ? volume : nil
      }
      guard node != nil || !delaysBinding, accepts(available: volume) else { continue }
      let capacity = volume.storageCapacity
      if let best, !(capacity < best.capacity) { continue }
      if node.map({ volume.isReachable(from: $0) }) ?? true { best = (volume, capacity) }
    }
    return best?.volume
  }

  /// Whether the volume is free and meets every demand of the claim.
  package func accepts(available volume: PersistentVolume) -> Bool {
    let isFree = volume.spec.claimRef == nil && volume.status.phase == "Available"
    return (isFree || PlantedControllerBug.binderIgnoresClaimRef.isPlanted) && volume.className == className
      && canHoldClaim(volume) && hasAccessModes(volume) && selector.matches(volume.labels)
  }

  /// Returns why the claim cannot have the volume that it asks for by name, or nil if it can.
  package func mismatch(ofRequested volume: PersistentVolume) -> String? {
    if volume.isDeleting { return "the volume is marked for deletion \"\(volume.name)\"" }
    if volume.storageCapacity < storage { return "requested PV is too small" }
    if volume.className != className { return "storageClassName does not match" }
    if !hasAttributesClass(volume) { return "volumeAttributesClassName does not match" }
    if !hasVolumeMode(volume) { return "incompatible volumeMode" }
    if !hasAccessModes(volume) { return "incompatible accessMode" }
    return nil
  }

  package func hasVolumeMode(_ volume: PersistentVolume) -> Bool {
    (volume.spec.volumeMode ?? "Filesystem") == volumeMode
  }

  private func canHoldClaim(_ volume: PersistentVolume) -> Bool {
    !volume.isDeleting && !(volume.storageCapacity < storage) && hasVolumeMode(volume)
      && hasAttributesClass(volume)
  }

  private func hasAttributesClass(_ volume: PersistentVolume) -> Bool {
    (volume.spec.volumeAttributesClassName ?? "") == attributesClass
  }

  private func hasAccessModes(_ volume: PersistentVolume) -> Bool {
    let offered = volume.spec.accessModes
    return accessModes.allSatisfy(offered.contains)
  }
}
