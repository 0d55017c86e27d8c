internal import HostNetworking
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MachineState

/// The requests of a drain to the API. A node's own credentials allow them for that node, except the uncordon.
struct NodeDrain {
  let name: String
  let client: KubeClient

  private var path: String { RequestText.path(.nodes, namespace: "", name: name) }

  func read() async throws -> Node { Node(try await client.raw("GET", path).json()) }

  func allNodes() async throws -> [Node] { try await list(.nodes).map { Node($0) } }

  func pods() async throws -> [Pod] {
    try await list(.pods, ListOptions(fieldSelector: "spec.nodeName=" + name).query).map { Pod($0) }
  }

  /// The Services whose LoadBalancer addresses it holds.
  func heldServices() async throws -> [ObjectKey] {
    try await list(.services).map { Service($0) }.filter { $0.addressHolder == name }.map(\.key)
  }

  func volumeRelease() async throws -> VolumeRelease {
    let node = try await read()
    guard !node.status.volumesInUse.isEmpty else { return VolumeRelease(node, staying: []) }
    var staying: [PersistentVolume] = []
    for pod in try await pods() where !pod.isTerminal && !pod.isDeleting {
      for claim in pod.claimNames {
        if let volume = try await volume(ofClaim: claim, in: pod.namespace) { staying.append(volume) }
      }
    }
    return VolumeRelease(node, staying: staying)
  }

  /// Nil unless the claim exists and is bound.
  private func volume(ofClaim claim: String, in namespace: String) async throws -> PersistentVolume? {
    do {
      let claimPath = RequestText.path(PersistentVolumeClaim.resource, namespace: namespace, name: claim)
      let volume = try await client.raw("GET", claimPath).json().string(at: "spec", "volumeName")
      guard !volume.isEmpty else { return nil }
      let volumePath = RequestText.path(PersistentVolume.resource, namespace: "", name: volume)
      return PersistentVolume(try await client.raw("GET", volumePath).json())
    } catch {
      // A `where` clause crashes Swift 6.2.3 here.
      guard error.isNotFound else { throw error }
      return nil
    }
  }

  func mark(_ state: DrainState?, isCordoned: Bool = true) async throws {
    var patch: JSONValue = ["spec": ["unschedulable": .bool(isCordoned)]]
    let value = state.map { JSONValue.string($0.rawValue) } ?? JSONValue.null
    patch.set("metadata", "annotations", DrainState.annotation, to: value)
    _ = try await client.raw("PATCH", path, body: patch.encoded(), contentType: PatchType.merge.rawValue)
  }

  /// Evicts those of the pods with these UIDs that are left, and returns what each of them waits for.
  func evict(_ uids: Set<String>) async throws -> [String] {
    // A node that is down never confirms that a pod has stopped.
    let confirms = try await !read().isDown
    var obstacles: [String] = []
    for pod in try await pods() where uids.contains(pod.uid) {
      if !pod.isDeleting, let refusal = await requestEviction(of: pod) {
        obstacles.append("pod \(pod.key) cannot be evicted: \(refusal)")
      } else if confirms {
        obstacles.append("pod \(pod.key) is terminating")
      }
    }
    return obstacles
  }

  /// Returns why it was refused, or nil.
  private func requestEviction(of pod: Pod) async -> String? {
    var eviction: JSONValue = ["apiVersion": "policy/v1", "kind": "Eviction"]
    eviction.set("metadata", "name", to: .string(pod.name))
    // A StatefulSet gives the replacement the same name.
    eviction.set("deleteOptions", "preconditions", "uid", to: .string(pod.uid))
    var impatient = client
    impatient.waitsToRetry = false
    let target = RequestText.path(.pods, namespace: pod.namespace, name: pod.name, subresource: "eviction")
    do throws(APIStatus) {
      _ = try await impatient.raw("POST", target, body: eviction.encoded())
      return nil
    } catch {
      return error.isNotFound ? nil : error.details?.causes.first?.message ?? error.message
    }
  }

  private func list(_ resource: GroupVersionResource, _ query: [(name: String, value: String)] = [])
    async throws -> [JSONValue]
  {
    try await client.raw("GET", RequestText.path(resource, namespace: ""), query: query).json().array(
      at: "items")
  }
}
