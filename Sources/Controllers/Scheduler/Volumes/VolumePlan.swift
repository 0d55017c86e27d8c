import KubeHelpers
import KubeObject
import KubeTypes

/// What must happen to a pod's unbound claims before the pod is bound to its node.
struct VolumePlan: Sendable {
  enum Write: Sendable {
    /// Points a volume at a claim. The volume binder completes the binding.
    case reserve(old: PersistentVolume, new: PersistentVolume)
    /// Tells the provisioner of a claim for which node it is.
    case provision(old: PersistentVolumeClaim, new: PersistentVolumeClaim)
  }

  enum Progress: Equatable {
    case waiting
    case done
    case failed(String)
  }

  /// The claims to wait for, each with its chosen volume, or nil if one is to be provisioned.
  private(set) var claims: [(key: ObjectKey, volume: String?)] = []
  /// Another pod with the same claim may already have caused some of the writes.
  private(set) var writes: [Write] = []

  mutating func bind(_ claim: PersistentVolumeClaim, to volume: PersistentVolume) {
    claims.append((claim.key, volume.name))
    if volume.spec.claimRef?.uid != claim.uid {
      writes.append(.reserve(old: volume, new: volume.bound(to: claim)))
    }
  }

  mutating func provision(_ claim: PersistentVolumeClaim, on node: String) {
    claims.append((claim.key, nil))
    guard claim.selectedNode == nil else { return }
    let selected = claim.with { $0.metadata.annotations[VolumeAnnotation.selectedNode] = node }
    writes.append(.provision(old: claim, new: selected))
  }

  func progress(on node: NodeInfo, in storage: StorageState) -> Progress {
    var progress = Progress.done
    for (key, chosen) in claims {
      guard let claim = storage.claims[key] else { return .failed("PVC \"\(key.name)\" was deleted") }
      if claim.isFullyBound, let entry = storage.volumes[claim.spec.volumeName] {
        if node.matches(entry.nodes) { continue }
        return .failed("pv \"\(entry.volume.name)\" node affinity doesn't match node \"\(node.name)\"")
      }
      if let chosen, storage.volumes[chosen]?.volume.isBound(to: claim) != true {
        return .failed("ClaimRef got reset for pv \"\(chosen)\"")
      }
      // A provisioner removes the annotation to ask for another node.
      if chosen == nil, claim.selectedNode != node.name {
        return .failed("provisioning failed for PVC \"\(key.name)\"")
      }
      progress = .waiting
    }
    return progress
  }
}
