package import KubeTypes

extension StorageClass {
  /// The provisioner of a class whose volumes are all created by hand.
  package static let noProvisioner = "kubernetes.io/no-provisioner"

  /// Whether the scheduler chooses the volumes of this class, together with the node of their first pod.
  package var delaysBinding: Bool { volumeBindingMode == "WaitForFirstConsumer" }

  package var isDefault: Bool {
    annotations["storageclass.kubernetes.io/is-default-class"] == "true"
      || annotations["storageclass.beta.kubernetes.io/is-default-class"] == "true"
  }
}
