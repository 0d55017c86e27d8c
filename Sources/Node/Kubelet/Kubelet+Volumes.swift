internal import KubeTypes

extension Kubelet {
  mutating func observe(heldVolumes names: [String], _ effects: inout KubeletEffects) {
    heldVolumes = names
    registration.markDirty(&effects)
  }

  /// After a restart, the host says which volumes it still holds. With a host that does not, no volume is given up
  /// until all claims have been looked up again.
  var volumesInUse: [String] {
    var names = Set(heldVolumes ?? [])
    for entry in entries.values where !entry.worker.isTornDown {
      names.formUnion(entry.references.attachable)
      if heldVolumes == nil, !entry.references.hasVolumes {
        names.formUnion(registration.node?.status.volumesInUse ?? [])
      }
    }
    return names.sorted()
  }
}
