internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension VolumeBinder {
  /// Provisioners with this prefix are plugins of upstream's controller manager. Tern has none.
  static let inTreePrefix = "kubernetes.io/"
  /// Upstream's controller puts it on the volumes that its plugins delete.
  private static let inTreeFinalizer = "kubernetes.io/pv-controller"

  mutating func reconcile(_ volume: PersistentVolume, in cache: Cache) -> Plan {
    if let migrated = Self.migrated(volume) { return Self.plan(.update(migrated)) }
    guard let reference = volume.spec.claimRef, !reference.uid.isEmpty, let key = volume.claimKey else {
      return Self.setPhase(of: volume, to: VolumePhase.available)
    }
    guard let claim = cache.get(PersistentVolumeClaim.self, key), claim.uid == reference.uid else {
      // No claim can have an incomplete key, and a read of one would be a list.
      if Self.isReleased(volume) || key.namespace.isEmpty || key.name.isEmpty { return Self.release(volume) }
      // A release can destroy data, and a provisioner may have seen the claim before this cache.
      var plan = Plan()
      plan.send(.get(PersistentVolumeClaim.resource, key))
      plan.resume(at: .confirmRelease(volume))
      return plan
    }
    if claim.spec.volumeName == volume.name { return Self.setPhase(of: volume, to: VolumePhase.bound) }
    guard claim.spec.volumeName.isEmpty else { return Self.withdraw(volume) }

    // The rest of the binding is the claim's to do.
    var plan = Plan()
    if !VolumeMatcher(claim).hasVolumeMode(volume) {
      let cause = "due to incompatible volumeMode."
      let message =
        "Cannot bind PersistentVolume to requested PersistentVolumeClaim \"\(claim.name)\" \(cause)"
      standingEvents.report(volume, .warning, reason: "VolumeMismatch", message: message, in: &plan)
      if !plan.events.isEmpty {
        let message =
          "Cannot bind PersistentVolume \"\(volume.name)\" to requested PersistentVolumeClaim \(cause)"
        plan.event(claim, .warning, reason: "VolumeMismatch", message: message)
      }
    }
    return plan
  }

  private static func setPhase(of volume: PersistentVolume, to phase: String) -> Plan {
    volume.status.phase == phase ? Plan() : plan(.updateStatus(volume.with(phase: phase)))
  }

  private static func isReleased(_ volume: PersistentVolume) -> Bool {
    volume.status.phase == VolumePhase.released || volume.status.phase == VolumePhase.failed
  }

  /// Handles a volume whose claim was bound to another volume.
  private static func withdraw(_ volume: PersistentVolume) -> Plan {
    if volume.annotations[VolumeAnnotation.provisionedBy] != nil,
      volume.spec.persistentVolumeReclaimPolicy == "Delete"
    {
      return release(volume)
    }
    var unbound = volume
    if volume.annotations[VolumeAnnotation.boundByController] != nil {
      unbound.spec.claimRef = nil
      unbound.metadata.annotations[VolumeAnnotation.boundByController] = nil
    } else {
      // The user's reservation stays.
      unbound.spec.claimRef?.uid = ""
    }
    return plan(.update(unbound))
  }

  /// Marks the volume as released, which tells its provisioner to delete it, or as failed if nobody can.
  static func release(_ volume: PersistentVolume) -> Plan {
    guard isReleased(volume) else { return setPhase(of: volume, to: VolumePhase.released) }
    guard volume.status.phase != VolumePhase.failed, let (reason, message) = reclaimFailure(of: volume) else {
      return Plan()
    }
    return plan(
      .updateStatus(volume.with(phase: VolumePhase.failed, message: message)),
      onSuccess: SuccessEvent(volume, .warning, reason: reason, message: message))
  }

  private static func reclaimFailure(of volume: PersistentVolume) -> (reason: String, message: String)? {
    guard volume.annotations[VolumeAnnotation.migratedTo] == nil else { return nil }
    switch volume.spec.persistentVolumeReclaimPolicy {
    case "Retain": return nil
    case "Recycle": return ("VolumeFailedRecycle", "No recycler plugin found for the volume!")
    case "Delete":
      if let provisioner = volume.annotations[VolumeAnnotation.provisionedBy], !provisioner.isEmpty {
        guard provisioner.hasPrefix(inTreePrefix) else { return nil }
        return ("VolumeFailedDelete", "no volume plugin matched name: \(provisioner)")
      }
      guard volume.spec.csi == nil else { return nil }
      let cause = "no deletable volume plugin matched"
      return (
        "VolumeFailedDelete", "error getting deleter volume plugin for volume \"\(volume.name)\": \(cause)"
      )
    default: return ("VolumeUnknownReclaimPolicy", "Volume has unrecognized PersistentVolumeReclaimPolicy")
    }
  }

  /// Returns the volume as handed over to the CSI driver of its plugin, or nil if nothing is to be changed.
  private static func migrated(_ volume: PersistentVolume) -> PersistentVolume? {
    guard let provisioner = volume.annotations[VolumeAnnotation.provisionedBy] else { return nil }
    if let annotated = volume.withMigrationAnnotation(for: provisioner) { return annotated }
    guard CSIMigration.driver(forPlugin: provisioner) != nil,
      volume.metadata.finalizers.contains(inTreeFinalizer)
    else { return nil }
    return volume.with { $0.metadata.finalizers.removeAll { $0 == inTreeFinalizer } }
  }
}

extension PersistentVolume {
  func with(phase: String, message: String = "") -> Self {
    with {
      $0.status.phase = phase
      $0.status.message = message
    }
  }
}

extension ObjectView {
  /// Returns the claim or volume with the annotation that names its provisioner's CSI driver, or nil if that is
  /// right already.
  func withMigrationAnnotation(for provisioner: String) -> Self? {
    let driver = CSIMigration.driver(forPlugin: provisioner)
    guard annotations[VolumeAnnotation.migratedTo] ?? "" != driver ?? "" else { return nil }
    return with { $0.metadata.annotations[VolumeAnnotation.migratedTo] = driver }
  }
}
