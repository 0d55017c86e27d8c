package import ControllerRuntime

/// The controllers that look after volumes and claims. Apart from local paths, volumes are created, attached and
/// resized by external drivers, for which these prepare the work.
package enum StorageControllerSet {
  /// A setting that kube-controller-manager also has keeps the name and default of its flag.
  package struct Settings: Sendable {
    /// Whether claims without a matching volume are handed to the provisioner of their class.
    package var enableDynamicProvisioning = true
    /// Whether a volume stays attached for ever to an unhealthy node that does not unmount it.
    package var disableForceDetachOnTimeout = false
    /// Whether the class `local-path` is created and served. It needs nodes that run real containers.
    package var enableLocalPathProvisioner = false
    /// The directory on each node that holds the volumes of that class.
    package var localPathDirectory = "/var/lib/tern/volumes"
    /// The image of the pods that create and delete those volumes. It needs sh, chmod, grep, mkdir and rm.
    package var localPathHelperImage = "localhost/tern-pause:latest"

    package init() {}
  }

  /// Those that an API server runs itself while no controller manager is active: they remove the finalizers that its
  /// admission sets. A watch of all pods would slow every write of a pod down.
  package static var builtIn: [any Reconciler] {
    [
      ClaimProtectionController(watchesPods: false), VolumeProtectionController(),
      AttributesClassProtectionController(),
    ]
  }

  package static func all(_ settings: Settings = Settings()) -> [any Reconciler] {
    let standard: [any Reconciler] = [
      VolumeBinder(settings), ClaimProtectionController(), VolumeProtectionController(),
      AttributesClassProtectionController(), EphemeralVolumeController(), AttachDetachController(settings),
      VolumeExpansionController(),
    ]
    return settings.enableLocalPathProvisioner ? standard + [LocalPathProvisioner(settings)] : standard
  }
}
