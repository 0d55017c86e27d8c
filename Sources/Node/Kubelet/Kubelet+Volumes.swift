internal import KubeTypes

extension Kubelet {
  mutating func observe(heldVolumes names: [String], _ effects: inout KubeletEffects) {
    heldVolumes = names
    registration.markDirty(&effects)
  }

  /// Until all claims have been looked up again after a restart, no volume is given up.
  var volumesInUse: [String] {
    var names = Set(heldVolumes ?? [])
    for entry in entries.values where !entry.worker.isTornDown {
      names.formUnion(entry.references.attachable)
      if !entry.references.hasVolumes { names.formUnion(registration.node?.status.volumesInUse ?? []) }
    }
    return names.sorted()
  }
}
