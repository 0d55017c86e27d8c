internal import KubeObject
package import KubeTypes

/// How a manifest on the node becomes a pod, and that pod a mirror pod in the API.
enum StaticPod {
  static let sourceAnnotation = "kubernetes.io/config.source"
  static let hashAnnotation = "kubernetes.io/config.hash"
  static let mirrorAnnotation = "kubernetes.io/config.mirror"

  /// The UID is a hash of the manifest, so a changed manifest is another pod.
  static func pod(from manifest: Pod, nodeName: String) -> Pod {
    var pod = Pod()
    pod.metadata.name = "\(manifest.name)-\(nodeName)"
    pod.metadata.namespace = manifest.namespace.isEmpty ? "default" : manifest.namespace
    pod.metadata.labels = manifest.labels
    pod.metadata.annotations = manifest.annotations
    pod.spec = manifest.spec
    pod.spec.nodeName = nodeName
    let uid = hash(pod.json.text)
    pod.metadata.uid = uid
    pod.metadata.annotations.merge([sourceAnnotation: "file", hashAnnotation: uid])
    // Nothing in the API can evict it.
    pod.spec.tolerations.append(.with { ($0.operator, $0.effect) = ("Exists", .noExecute) })
    return pod
  }

  /// The UIDs that the API gives have hyphens.
  static func isStatic(uid: String) -> Bool { uid.utf8.count == 32 && uid.allSatisfy(\.isHexDigit) }

  /// A static pod must be able to start without an API server, and its node may not read these objects for it.
  static func apiReference(of pod: Pod) -> String? {
    let spec = pod.spec
    if !spec.serviceAccountName.isEmpty { return "a service account" }
    if !spec.imagePullSecrets.isEmpty { return "an image pull secret" }
    if !spec.resourceClaims.isEmpty { return "a resource claim" }
    let volume = spec.volumes.first { volume in
      volume.configMap != nil || volume.secret != nil || volume.persistentVolumeClaim != nil
        || volume.ephemeral != nil || volume.projected?.sources.contains { $0.downwardAPI == nil } == true
    }
    if let volume { return "the source of volume \(volume.name)" }
    let readsObjects = (spec.initContainers + spec.containers).contains { container in
      !container.envFrom.isEmpty
        || container.env.compactMap(\.valueFrom).contains {
          $0.configMapKeyRef != nil || $0.secretKeyRef != nil
        }
    }
    return readsObjects ? "a ConfigMap or a Secret" : nil
  }

  static func mirror(of pod: Pod, on node: Node) -> Pod {
    var mirror = Pod()
    (mirror.metadata, mirror.spec) = (pod.metadata, pod.spec)
    mirror.metadata.uid = ""
    mirror.metadata.annotations[mirrorAnnotation] = pod.uid
    mirror.metadata.ownerReferences = [
      .with {
        ($0.apiVersion, $0.kind, $0.name, $0.uid) = ("v1", "Node", node.name, node.uid)
        $0.controller = true
      }
    ]
    return mirror
  }

  /// FNV-1a with 128 bits. Only the node's administrator writes manifests, so it need not resist an attack.
  private static func hash(_ text: String) -> String {
    var hash: UInt128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d
    for byte in text.utf8 { hash = (hash ^ UInt128(byte)) &* (1 << 88 + 0x13b) }
    let digits = String(hash, radix: 16)
    return String(repeating: "0", count: 32 - digits.count) + digits
  }
}

extension Kubelet {
  /// The UID of the pod that the manifest becomes on this node.
  package static func staticPodUID(of manifest: Pod, nodeName: String) -> String {
    StaticPod.pod(from: manifest, nodeName: nodeName).uid
  }
}

extension Pod {
  /// The UID of the static pod that this one mirrors.
  var mirroredUID: String? { annotations[StaticPod.mirrorAnnotation] }

  /// A critical pod is never evicted, is admitted under pressure, and preempts others.
  var isCritical: Bool { spec.priority ?? 0 >= 2_000_000_000 || StaticPod.isStatic(uid: uid) }

  /// Those for the runtime, where CNI plugins and agents read whether the pod is static. A pod cannot claim to be.
  package var runtimeAnnotations: [String: String] {
    var all = annotations.dictionary
    if !StaticPod.isStatic(uid: uid) { all[StaticPod.sourceAnnotation] = "api" }
    return all
  }
}
