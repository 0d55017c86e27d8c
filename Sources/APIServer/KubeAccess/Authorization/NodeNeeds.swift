internal import KubeObject

/// What pods and persistent volumes refer to, as marks of the graph of nodes.
enum NodeNeeds {
  typealias Mark = NodeGraph.Mark

  /// The API server passes only the parts of a pod that its `PodGrants` names.
  static func needs(ofPod pod: JSONValue) -> [Mark] {
    // Nodes make mirror pods themselves: those must not give them anything.
    guard !pod.isMirrorPod else { return [] }
    let namespace = pod.namespace
    var marks: Set<Mark> = []
    func add(_ kind: NodeGraph.Kind, _ name: String?) {
      if let name, !name.isEmpty { marks.insert(NodeGraph.mark(kind, name, in: namespace)) }
    }
    let spec = pod["spec"] ?? .null
    add(.serviceAccount, spec.string(at: "serviceAccountName"))
    for secret in spec.array(at: "imagePullSecrets") { add(.secret, secret.string(at: "name")) }
    for list in ["containers", "initContainers", "ephemeralContainers"] {
      for container in spec.array(at: list) {
        for source in container.array(at: "envFrom") {
          add(.secret, source.string(at: "secretRef", "name"))
          add(.configMap, source.string(at: "configMapRef", "name"))
        }
        for variable in container.array(at: "env") {
          guard let source = variable["valueFrom"] else { continue }
          add(.secret, source.string(at: "secretKeyRef", "name"))
          add(.configMap, source.string(at: "configMapKeyRef", "name"))
        }
      }
    }
    for volume in spec.array(at: "volumes") { addNeeds(of: volume, pod.name, add) }
    for claim in spec.array(at: "resourceClaims") { add(.resourceClaim, claimName(claim, pod)) }
    add(.resourceClaim, pod["status"]?.string(at: "extendedResourceClaimStatus", "resourceClaimName"))
    return marks.sorted()
  }

  private static func addNeeds(
    of volume: JSONValue, _ pod: String, _ add: (NodeGraph.Kind, String?) -> Void
  ) {
    add(.secret, volume.string(at: "secret", "secretName"))
    add(.secret, volume.string(at: "azureFile", "secretName"))
    add(.configMap, volume.string(at: "configMap", "name"))
    add(.secret, volume.string(at: "csi", "nodePublishSecretRef", "name"))
    for source in ["cephfs", "cinder", "flexVolume", "rbd", "scaleIO", "iscsi", "storageos"] {
      add(.secret, volume.string(at: source, "secretRef", "name"))
    }
    for source in volume.array(at: "projected", "sources") {
      add(.secret, source.string(at: "secret", "name"))
      add(.configMap, source.string(at: "configMap", "name"))
    }
    add(.claim, volume.string(at: "persistentVolumeClaim", "claimName"))
    if let ephemeral = volume["ephemeral"], !ephemeral.isNull {
      add(.claim, "\(pod)-\(volume.string(at: "name"))")
    }
  }

  /// Claims made of a template have their names in the pod's status.
  private static func claimName(_ claim: JSONValue, _ pod: JSONValue) -> String? {
    let own = claim.string(at: "resourceClaimName")
    guard own.isEmpty else { return own }
    let name = claim.string(at: "name")
    return pod.array(at: "status", "resourceClaimStatuses").first { exactly($0.string(at: "name"), name) }?
      .string(at: "resourceClaimName")
  }

  /// nil for a volume that no claim holds.
  static func volume(_ object: JSONValue) -> NodeGraph.Volume? {
    guard let spec = object["spec"], let claim = spec["claimRef"], !claim.isNull else { return nil }
    let namespace = claim.string(at: "namespace")
    var secrets: Set<Mark> = []
    func add(_ name: String, _ own: String) {
      guard !name.isEmpty else { return }
      secrets.insert(NodeGraph.mark(.secret, name, in: own.isEmpty ? namespace : own))
    }
    add(spec.string(at: "azureFile", "secretName"), spec.string(at: "azureFile", "secretNamespace"))
    for source in ["cephfs", "cinder", "flexVolume", "rbd", "scaleIO", "iscsi", "storageos"] {
      add(spec.string(at: source, "secretRef", "name"), spec.string(at: source, "secretRef", "namespace"))
    }
    // The controller's own secrets are none of the node's business.
    for reference in ["nodePublishSecretRef", "nodeStageSecretRef", "nodeExpandSecretRef"] {
      add(spec.string(at: "csi", reference, "name"), spec.string(at: "csi", reference, "namespace"))
    }
    return NodeGraph.Volume(
      claim: NodeGraph.mark(.claim, claim.string(at: "name"), in: namespace), secrets: secrets.sorted())
  }
}
