internal import KubeTypes

/// What a local-path volume, or the claim that waits for it, needs next.
enum VolumeStep {
  /// No node could serve the claim.
  case refuse(PersistentVolumeClaim, problem: String)
  /// The node that the scheduler has chosen cannot serve it.
  case reschedule(PersistentVolumeClaim, problem: String)
  case create(LocalPathHelper, PersistentVolumeClaim, StorageClass, hostname: String)
  /// The data stays, so the volume needs no finalizer.
  case retain(PersistentVolume)
  /// The path is not one that this provisioner makes.
  case refuseDeletion(PersistentVolume)
  case delete(LocalPathHelper, PersistentVolume)

  var helper: LocalPathHelper? {
    switch self {
    case .create(let helper, _, _, _), .delete(let helper, _): helper
    case .refuse, .reschedule, .retain, .refuseDeletion: nil
    }
  }
}
