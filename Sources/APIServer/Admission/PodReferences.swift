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
    if !pod.items("spec", "imagePullSecrets").isEmpty { return true }
    if environmentHas(pod, key: "secretKeyRef", whole: "secretRef") { return true }
    return pod.items("spec", "volumes").contains { volume in
      secretFields.contains { volume.has($0.0, $0.1) }
        || volume.items("projected", "sources").contains { $0.has("secret") }
    }
  }

  private static func hasConfigMaps(_ pod: JSONValue) -> Bool {
    if environmentHas(pod, key: "configMapKeyRef", whole: "configMapRef") { return true }
    return pod.items("spec", "volumes").contains { volume in
      volume.has("configMap") || volume.items("projected", "sources").contains { $0.has("configMap") }
    }
  }

  private static func environmentHas(_ pod: JSONValue, key: String, whole: String) -> Bool {
    ["initContainers", "containers", "ephemeralContainers"].contains { list in
      pod.items("spec", list).contains { container in
        container.items("env").contains { $0.has("valueFrom", key) }
          || container.items("envFrom").contains { $0.has(whole) }
      }
    }
  }

  /// The first kind of object that it refers to, as upstream names it; nil where there is none.
  static func first(of pod: JSONValue) -> String? {
    if !pod.text("spec", "serviceAccountName").isEmpty { return "serviceaccounts" }
    if hasSecrets(pod) { return "secrets" }
    if hasConfigMaps(pod) { return "configmaps" }
    if !pod.items("spec", "resourceClaims").isEmpty { return "resourceclaims" }
    for volume in pod.items("spec", "volumes") {
      if volume.has("csi") { return "csidrivers (via CSI volumes)" }
      if volume.has("glusterfs") { return "endpoints (via glusterFS volumes)" }
      if volume.has("persistentVolumeClaim") { return "persistentvolumeclaims" }
      if volume.has("ephemeral") { return "persistentvolumeclaims (via ephemeral volumes)" }
      for source in volume.items("projected", "sources") {
        if source.has("serviceAccountToken") { return "serviceaccounts (via projected volumes)" }
        if source.has("clusterTrustBundle") { return "clustertrustbundles" }
        if source.has("podCertificate") { return "podcertificaterequests (via projected volumes)" }
      }
    }
    return nil
  }
}
