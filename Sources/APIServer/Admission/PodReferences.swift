internal import KubeObject

/// What a pod makes its kubelet read from the API server.
enum PodReferences {
  private static let secretFields = [
    ("azureFile", "secretName"), ("cephfs", "secretRef"), ("cinder", "secretRef"),
    ("flexVolume", "secretRef"),
    ("rbd", "secretRef"), ("scaleIO", "secretRef"), ("iscsi", "secretRef"), ("storageos", "secretRef"),
    ("csi", "nodePublishSecretRef"), ("secret", "secretName"),
  ]

  static func hasSecrets(_ pod: JSONValue) -> Bool {
    if !pod.array(at: "spec", "imagePullSecrets").isEmpty { return true }
    if environmentHas(pod, key: "secretKeyRef", whole: "secretRef") { return true }
    return pod.array(at: "spec", "volumes").contains { volume in
      secretFields.contains { volume.hasValue(at: $0.0, $0.1) }
        || volume.array(at: "projected", "sources").contains { $0.hasValue(at: "secret") }
    }
  }

  private static func hasConfigMaps(_ pod: JSONValue) -> Bool {
    if environmentHas(pod, key: "configMapKeyRef", whole: "configMapRef") { return true }
    return pod.array(at: "spec", "volumes").contains { volume in
      volume.hasValue(at: "configMap")
        || volume.array(at: "projected", "sources").contains { $0.hasValue(at: "configMap") }
    }
  }

  private static func environmentHas(_ pod: JSONValue, key: String, whole: String) -> Bool {
    ["initContainers", "containers", "ephemeralContainers"].contains { list in
      pod.array(at: "spec", list).contains { container in
        container.array(at: "env").contains { $0.hasValue(at: "valueFrom", key) }
          || container.array(at: "envFrom").contains { $0.hasValue(at: whole) }
      }
    }
  }

  /// The first kind of object that it refers to, as upstream names it; nil where there is none.
  static func first(of pod: JSONValue) -> String? {
    if !pod.string(at: "spec", "serviceAccountName").isEmpty { return "serviceaccounts" }
    if hasSecrets(pod) { return "secrets" }
    if hasConfigMaps(pod) { return "configmaps" }
    if !pod.array(at: "spec", "resourceClaims").isEmpty { return "resourceclaims" }
    for volume in pod.array(at: "spec", "volumes") {
      if volume.hasValue(at: "csi") { return "csidrivers (via CSI volumes)" }
      if volume.hasValue(at: "glusterfs") { return "endpoints (via glusterFS volumes)" }
      if volume.hasValue(at: "persistentVolumeClaim") { return "persistentvolumeclaims" }
      if volume.hasValue(at: "ephemeral") { return "persistentvolumeclaims (via ephemeral volumes)" }
      for source in volume.array(at: "projected", "sources") {
        if source.hasValue(at: "serviceAccountToken") { return "serviceaccounts (via projected volumes)" }
        if source.hasValue(at: "clusterTrustBundle") { return "clustertrustbundles" }
        if source.hasValue(at: "podCertificate") { return "podcertificaterequests (via projected volumes)" }
      }
    }
    return nil
  }
}
