internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The number of pods that the controllers of a budget's pods want.
struct OwnerScales {
  /// A controller whose scale only the API server knows.
  struct CustomOwner {
    let key: ObjectKey
    let uid: String
    let kind: GroupVersionKind
    /// The name of one of its pods.
    let pod: String
  }

  /// By the controller's UID. The ReplicaSets of a Deployment count as that Deployment.
  private var replicas: [String: Int] = [:]
  /// The owners that `total` lacks until `add` is called for each.
  private(set) var customOwners: [CustomOwner] = []
  private(set) var hasUnmanagedPods = false

  init(of pods: [Pod], in cache: Cache) throws(PolicyError) {
    var seen: Set<String> = []
    for pod in pods {
      guard let owner = pod.controller else {
        hasUnmanagedPods = true
        continue
      }
      guard seen.insert(owner.uid).inserted else { continue }
      let kind = GroupVersionKind(referencedBy: owner.apiVersion, kind: owner.kind)
      if let workload = Self.workload(owner, in: pod.namespace, cache) {
        replicas[workload.uid] = workload.replicas ?? 1
      } else if ServedResources.isWorkload(kind), kind.kind != Deployment.groupVersionKind.kind {
        // A ReplicaSet whose Deployment is unknown must not pass for the whole workload.
        throw Self.noController(of: pod.name)
      } else {
        let key = ObjectKey(namespace: pod.namespace, name: owner.name)
        customOwners.append(CustomOwner(key: key, uid: owner.uid, kind: kind, pod: pod.name))
      }
    }
  }

  var total: Int { Int(Int32(clamping: replicas.values.reduce(0, +))) }

  /// Takes the response to a read of the owner's `scale` subresource.
  mutating func add(_ response: APIResponse, of owner: CustomOwner, served: ServedResources)
    throws(PolicyError)
  {
    switch response {
    case .success(let body):
      guard body.uid == owner.uid else { throw Self.noController(of: owner.pod) }
      replicas[owner.uid] = Int(Int32(clamping: Scale(body).spec.replicas))
    case .failure(let status):
      guard status.isNotFound else { throw PolicyError(status.message) }
      if let found = served.discovery?.resource(of: owner.kind), !found.subresources.contains("scale") {
        throw PolicyError("\(found.resource.groupResource) does not implement the scale subresource")
      }
      throw Self.noController(of: owner.pod)
    }
  }

  private static func noController(of pod: String) -> PolicyError {
    PolicyError("found no controllers for pod \"\(pod)\"")
  }

  private static func workload(
    _ owner: OwnerReference, in namespace: String, _ cache: Cache
  ) -> (uid: String, replicas: Int?)? {
    func find<Object: ResourceView>(_ type: Object.Type, _ reference: OwnerReference) -> Object? {
      cache.get(type, namespace: namespace, name: reference.name).flatMap {
        $0.uid == reference.uid ? $0 : nil
      }
    }
    if let set = find(ReplicaSet.self, owner) {
      guard let parent = set.controller, parent.kind == Deployment.groupVersionKind.kind else {
        return (set.uid, set.spec.replicas)
      }
      return find(Deployment.self, parent).map { ($0.uid, $0.spec.replicas) }
    }
    return find(StatefulSet.self, owner).map { ($0.uid, $0.spec.replicas) }
      ?? find(ReplicationController.self, owner).map { ($0.uid, $0.spec.replicas) }
  }
}
