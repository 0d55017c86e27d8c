extension Kubelet {
  mutating func observe(heldVolumes names: [String], _ effects: inout KubeletEffects) {
    heldVolumes = Set(names)
    registration.markDirty(&effects)
  }

  mutating func observe(volumeHolds holds: [String: Bool], _ effects: inout KubeletEffects) {
    for (name, isHeld) in holds {
      if isHeld { heldVolumes.insert(name) } else { heldVolumes.remove(name) }
    }
    registration.markDirty(&effects)
  }

  /// After a restart, the host says which volumes it still holds. That of a simulated node has mounted none.
  var volumesInUse: [String] {
    var names = heldVolumes
    for entry in entries.values where !entry.worker.isTornDown && entry.unmounting != .done {
      names.formUnion(entry.references.attachable)
    }
    return names.sorted()
  }
}
