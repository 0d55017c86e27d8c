package import KubeObject
package import KubeTypes

extension PersistentVolume {
  /// The name of the volume's storage class, or "" for none.
  package var className: String { annotations[VolumeAnnotation.betaStorageClass] ?? spec.storageClassName }

  package var storageCapacity: Quantity { spec.capacity["storage"] ?? Quantity(0) }

  /// The claim that the volume is bound to or reserved for.
  package var claimKey: ObjectKey? { spec.claimRef.map { ObjectKey(namespace: $0.namespace, name: $0.name) } }

  /// Whether the volume is bound to this claim, or reserved for a claim of its name.
  package func isBound(to claim: PersistentVolumeClaim) -> Bool {
    guard let reference = spec.claimRef else { return false }
    return reference.name == claim.name && reference.namespace == claim.namespace
      && (reference.uid.isEmpty || reference.uid == claim.uid)
  }

  /// Returns the volume with its reference to the claim. It is unchanged if the reference is complete.
  package func bound(to claim: PersistentVolumeClaim) -> PersistentVolume {
    let wasReserved = isBound(to: claim)
    if wasReserved && spec.claimRef?.uid == claim.uid { return self }
    var volume = self
    volume.spec.claimRef = ObjectReference.with {
      $0.apiVersion = "v1"
      $0.kind = "PersistentVolumeClaim"
      $0.namespace = claim.namespace
      $0.name = claim.name
      $0.uid = claim.uid
      $0.resourceVersion = claim.resourceVersion
    }
    if !wasReserved && annotations[VolumeAnnotation.boundByController] == nil {
      volume.metadata.annotations[VolumeAnnotation.boundByController] = "yes"
    }
    return volume
  }

  /// Whether the volume's node affinity admits the node.
  package func isReachable(from node: Node) -> Bool {
    guard let required = spec.nodeAffinity?.required else { return true }
    return NodeMatcher(required).matches(node)
  }
}
