/// The annotations by which the binder, the scheduler, provisioners and kubelets talk about volumes.
package enum VolumeAnnotation {
  /// On a claim: it has been bound once, so a missing volume means that data is lost.
  package static let bindCompleted = "pv.kubernetes.io/bind-completed"
  /// On a claim or volume: the reference to the other one was not written by the user.
  package static let boundByController = "pv.kubernetes.io/bound-by-controller"
  /// On a claim: the node for which the scheduler wants a volume to be provisioned.
  package static let selectedNode = "volume.kubernetes.io/selected-node"
  /// On a volume: the provisioner that created it, and that deletes it.
  package static let provisionedBy = "pv.kubernetes.io/provisioned-by"
  /// On a claim: the provisioner that is asked to create its volume.
  package static let storageProvisioner = "volume.kubernetes.io/storage-provisioner"
  package static let betaStorageProvisioner = "volume.beta.kubernetes.io/storage-provisioner"
  /// On a claim or volume: the CSI driver that stands in for its in-tree plugin.
  package static let migratedTo = "pv.kubernetes.io/migrated-to"
  /// On a claim or volume: its class. It takes precedence over `spec.storageClassName`.
  package static let betaStorageClass = "volume.beta.kubernetes.io/storage-class"
  /// On a claim: the controller that is asked to expand its volume.
  package static let storageResizer = "volume.kubernetes.io/storage-resizer"
  /// On a volume: the size of its file system, while that is smaller than the volume.
  package static let preResizeCapacity = "volume.alpha.kubernetes.io/pre-resize-capacity"
  /// On a node: its kubelet leaves attaching and detaching to the controller.
  package static let controllerManagedAttach = "volumes.kubernetes.io/controller-managed-attach-detach"
}
