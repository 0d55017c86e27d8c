internal import KubeObject

/// What pods and persistent volumes refer to, as marks of the graph of nodes.
enum NodeNeeds {
  typealias Mark = NodeGraph.Mark

  static func needs(ofPod pod: JSONValue) -> [Mark] {
    // Nodes make mirror pods themselves: those must not give them anything.
    guard !pod.isMirrorPod else { return [] }
    let namespace = pod.namespace
    var marks: Set<Mark> = []
    func add(_ kind: NodeGraph.Kind, _ name: String?) {
      if let name, !name.isEmpty { marks.insert(NodeGraph.mark(kind, name, in: namespace)) }
    }
    let spec = pod["spec"] ?? .null
    add(.serviceAccount, spec.text("serviceAccountName"))
    for secret in spec.items("imagePullSecrets") { add(.secret, secret.text("name")) }
    for list in ["containers", "initContainers", "ephemeralContainers"] {
      for container in spec.items(list) {
        for source in container.items("envFrom") {
          add(.secret, source.text("secretRef", "name"))
          add(.configMap, source.text("configMapRef", "name"))
        }
        for variable in container.items("env") {
          guard let source = variable["valueFrom"] else { continue }
          add(.secret, source.text("secretKeyRef", "name"))
          add(.configMap, source.text("configMapKeyRef", "name"))
        }
      }
    }
    for volume in spec.items("volumes") { addNeeds(of: volume, pod.name, add) }
    for claim in spec.items("resourceClaims") { add(.resourceClaim, claimName(claim, pod)) }
    add(.resourceClaim, pod["status"]?.text("extendedResourceClaimStatus", "resourceClaimName"))
    return marks.sorted()
  }

  private static func addNeeds(
    of volume: JSONValue, _ pod: String, _ add: (NodeGraph.Kind, String?) -> Void
  ) {
    add(.secret, volume.text("secret", "secretName"))
    add(.secret, volume.text("azureFile", "secretName"))
    add(.configMap, volume.text("configMap", "name"))
    add(.secret, volume.text("csi", "nodePublishSecretRef", "name"))
    for source in ["cephfs", "cinder", "flexVolume", "rbd", "scaleIO", "iscsi", "storageos"] {
      add(.secret, volume.text(source, "secretRef", "name"))
    }
    for source in volume.items("projected", "sources") {
      add(.secret, source.text("secret", "name"))
      add(.configMap, source.text("configMap", "name"))
    }
    add(.claim, volume.text("persistentVolumeClaim", "claimName"))
    if let ephemeral = volume["ephemeral"], !ephemeral.isNull { add(.claim, "\(pod)-\(volume.text("name"))") }
  }

  /// Claims made of a template have their names in the pod's status.
  private static func claimName(_ claim: JSONValue, _ pod: JSONValue) -> String? {
    let own = claim.text("resourceClaimName")
    guard own.isEmpty else { return own }
    let name = claim.text("name")
    return pod.items("status", "resourceClaimStatuses").first { exactly($0.text("name"), name) }?
      .text("resourceClaimName")
  }

  /// nil for a volume that no claim holds.
  static func volume(_ object: JSONValue) -> NodeGraph.Volume? {
    guard let spec = object["spec"], let claim = spec["claimRef"], !claim.isNull else { return nil }
    let namespace = claim.text("namespace")
    var secrets: Set<Mark> = []
    func add(_ name: String, _ own: String) {
      guard !name.isEmpty else { return }
      secrets.insert(NodeGraph.mark(.secret, name, in: own.isEmpty ? namespace : own))
    }
    add(spec.text("azureFile", "secretName"), spec.text("azureFile", "secretNamespace"))
    for source in ["cephfs", "cinder", "flexVolume", "rbd", "scaleIO", "iscsi", "storageos"] {
      add(spec.text(source, "secretRef", "name"), spec.text(source, "secretRef", "namespace"))
    }
    // The controller's own secrets are none of the node's business.
    for reference in ["nodePublishSecretRef", "nodeStageSecretRef", "nodeExpandSecretRef"] {
      add(spec.text("csi", reference, "name"), spec.text("csi", reference, "namespace"))
    }
    return NodeGraph.Volume(
      claim: NodeGraph.mark(.claim, claim.text("name"), in: namespace), secrets: secrets.sorted())
  }
}
