internal import InMemoryCluster
internal import KubeTypes

/// No volume is bound to two claims, and none is taken from a claim that is bound to it. Never relaxed.
struct VolumeCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    if let (old, claim) = write.change.views(PersistentVolumeClaim.self), let claim,
      !claim.spec.volumeName.isEmpty, old?.spec.volumeName != claim.spec.volumeName
    {
      audit.world.reach(.volumeBound)
      let volume = claim.spec.volumeName
      let claims = audit.cluster.list(PersistentVolumeClaim.self).filter { $0.spec.volumeName == volume }
      if claims.count > 1 {
        audit.world.violate(.volumes, "volume \(volume) is bound to \(claims.map(\.name))", about: "data")
      }
    }
    guard let (old, new) = write.change.views(PersistentVolume.self), let old, let holder = old.spec.claimRef,
      new?.spec.claimRef?.uid != holder.uid,
      audit.history.current(holder.uid).map({ PersistentVolumeClaim($0) })?.spec.volumeName == old.name
    else { return }
    audit.world.violate(.volumes, "volume \(old.name) was taken from claim \(holder.name)", about: "data")
  }
}
