internal import Bytes
package import KubeObject
package import KubeTypes

/// The claims that a scheduler makes for the extended resources of a pod (KEP-5004).
extension ResourceClaim {
  package static let extendedAnnotation = "resource.kubernetes.io/extended-resource-claim"
  /// With a DeviceClass's name after it, this is an extended resource that every class stands for.
  package static let classResourcePrefix = "deviceclass.resource.kubernetes.io/"

  /// The pod for which the claim says that it was made. Whoever may write the claim can say so.
  package var extendedOwner: OwnerReference? {
    guard annotations[Self.extendedAnnotation] == "true", let owner = controller else { return nil }
    return owner.apiVersion == "v1" && owner.kind == "Pod" ? owner : nil
  }

  /// kube-scheduler lets the API server choose the name. A fixed one makes it safe to repeat the creation.
  package static func extendedKey(forPod pod: ObjectKey, uid: String) -> ObjectKey {
    let (prefix, suffix) = (pod.name.prefix(30), String(FNV1a.hash64(uid.utf8), radix: 36))
    return ObjectKey(
      namespace: pod.namespace,
      name: "\(prefix.dropLast(prefix.last == "." ? 1 : 0))-extended-resources-\(suffix)")
  }
}
