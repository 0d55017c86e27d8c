package import ControllerRuntime

/// The controllers that look after volumes and claims. Volumes are created, attached and resized by external
/// drivers, for which these prepare the work.
package enum StorageControllerSet {
  /// Each setting has the name and default of kube-controller-manager's flag.
  package struct Settings: Sendable {
    /// Whether claims without a matching volume are handed to the provisioner of their class.
    package var enableDynamicProvisioning = true
    /// Whether a volume stays attached for ever to an unhealthy node that does not unmount it.
    package var disableForceDetachOnTimeout = false

    package init() {}
  }

  package static func all(_ settings: Settings = Settings()) -> [any Reconciler] {
    [
      VolumeBinder(settings), ClaimProtectionController(), VolumeProtectionController(),
      AttributesClassProtectionController(), EphemeralVolumeController(), AttachDetachController(settings),
      VolumeExpansionController(),
    ]
  }
}
