package import KubeObject
package import KubeTypes

extension PersistentVolumeClaim {
  /// The name of the claim's storage class, or "" for none.
  package var className: String {
    annotations[VolumeAnnotation.betaStorageClass] ?? spec.storageClassName ?? ""
  }

  /// Whether the claim names a class or explicitly none. Otherwise it gets the default class.
  package var specifiesClass: Bool {
    annotations[VolumeAnnotation.betaStorageClass] != nil || spec.storageClassName != nil
  }

  package var requestedStorage: Quantity { spec.resources.requests["storage"] ?? Quantity(0) }

  /// Whether the binder has confirmed the claim's volume.
  package var isFullyBound: Bool {
    !spec.volumeName.isEmpty && annotations[VolumeAnnotation.bindCompleted] != nil
  }

  package var selectedNode: String? { annotations[VolumeAnnotation.selectedNode] }

  /// Whether the claim was created for an ephemeral volume of this pod. Its name alone does not prove that.
  package func isOwned(by pod: Pod) -> Bool { namespace == pod.namespace && controller?.uid == pod.uid }

  /// Returns why the pod must not use this claim as its ephemeral volume, or nil if it may.
  package func ownershipProblem(for pod: Pod) -> String? {
    if isOwned(by: pod) { return nil }
    return "PVC \(namespace)/\(name) was not created for pod \(pod.namespace)/\(pod.name) (pod is not owner)"
  }
}
