internal import Catalog
package import ControllerRuntime
package import KubeClient
package import KubeObject
internal import KubeSchema
package import KubeTypes

/// What an administrator does with kubectl. Each call takes effect at once. A namespace that is left out is
/// `default`, and is ignored for kinds that have none.
extension InMemoryCluster {
  @discardableResult
  package func send(_ request: APIRequest) throws(APIStatus) -> JSONValue {
    try execute(request, from: RequestRecord.Sender(), as: .administrator).get()
  }

  // MARK: Reads

  package func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) -> Object? {
    get(type, key.name, in: key.namespace)
  }

  package func get<Object: ResourceView>(
    _ type: Object.Type, _ name: String, in namespace: String = "default"
  ) -> Object? {
    let served = Self.served(type)
    let scope = ObjectScope(served, namespace: namespace, name: name)
    return server.store.object(scope).map { Object($0.packed(as: served)) }
  }

  /// Returns the objects of one namespace or of all, sorted by namespace and name.
  package func list<Object: ResourceView>(
    _ type: Object.Type, in namespace: String = "", labels: [String: String] = [:]
  ) -> [Object] {
    let served = Self.served(type)
    return server.store.objects(in: ObjectScope(served, namespace: namespace))
      .map { Object($0.packed(as: served)) }
      .filter { object in labels.allSatisfy { object.labels[$0.key] == $0.value } }
  }

  // MARK: Writes

  /// Creates the objects of YAML documents that `---` separates. One that exists is changed by a merge patch.
  /// A `status` is written too, through the subresource.
  package func apply(_ yaml: String) throws {
    for lines in yaml.split(separator: "\n", omittingEmptySubsequences: false).split(separator: "---") {
      let object = try YAML.parse(Array(lines.joined(separator: "\n").utf8))
      if !object.isNull { try apply(object: object) }
    }
  }

  @discardableResult
  package func apply(object: JSONValue) throws(APIStatus) -> JSONValue {
    let kind = GroupVersionKind(apiVersion: object.apiVersion, kind: object.kind)
    guard let served = BuiltInResources.catalog.resource(of: kind) else {
      throw .badRequest("no resource has the kind \"\(object.kind)\" in \"\(object.apiVersion)\"")
    }
    let namespace = !served.isNamespaced ? "" : object.namespace.isEmpty ? "default" : object.namespace
    var request = APIRequest(resource: served.name, namespace: namespace, verb: .create(object))
    let exists = server.store.object(ObjectScope(served, namespace: namespace, name: object.name)) != nil
    if exists { (request.name, request.verb) = (object.name, .patch(.merge, object)) }
    let stored = try send(request)
    if !exists, createsDefaultAccounts, served.name == Namespace.resource {
      // Without a token volume, pods are half the size.
      try apply(object: [
        "apiVersion": "v1", "kind": "ServiceAccount", "automountServiceAccountToken": false,
        "metadata": ["name": "default", "namespace": .string(stored.name)],
      ])
    }
    guard let status = object["status"], served.subresource("status") != nil else { return stored }
    (request.name, request.subresource) = (stored.name, "status")
    request.verb = .patch(.merge, ["status": status])
    return try send(request)
  }

  @discardableResult
  package func create<Object: ResourceView>(_ object: Object) throws(APIStatus) -> Object {
    var object = object
    if Self.served(Object.self).isNamespaced, object.namespace.isEmpty {
      object.metadata.namespace = "default"
    }
    return Object(try send(.create(object)))
  }

  /// Reads an object, changes it and writes it back. Use the subresource `status` to change the status.
  @discardableResult
  package func update<Object: ResourceView>(
    _ type: Object.Type, _ name: String, in namespace: String = "default", subresource: String = "",
    _ change: (inout Object) -> Void
  ) throws(APIStatus) -> Object {
    Object(try send(.update(existing(type, name, namespace).with(change), subresource: subresource)))
  }

  /// Applies a patch given as YAML or JSON.
  @discardableResult
  package func patch<Object: ResourceView>(
    _ type: Object.Type, _ name: String, in namespace: String = "default", subresource: String = "",
    type patchType: PatchType = .strategicMerge, _ yaml: String
  ) throws -> Object {
    let patch = try YAML.parse(Array(yaml.utf8))
    return Object(
      try send(.patch(existing(type, name, namespace), patchType, patch, subresource: subresource)))
  }

  /// Propagates in the background by default, as kubectl does.
  package func delete<Object: ResourceView>(
    _ type: Object.Type, _ name: String, in namespace: String = "default",
    propagation: DeleteOptions.Propagation? = .background, gracePeriodSeconds: Int? = nil
  ) throws(APIStatus) {
    let object = try existing(type, name, namespace)
    try send(.delete(object, propagation: propagation, gracePeriodSeconds: gracePeriodSeconds))
  }

  /// Throws a status with the code 429 if a disruption budget forbids the eviction.
  package func evict(_ name: String, in namespace: String = "default") throws(APIStatus) {
    let eviction: JSONValue = [
      "apiVersion": "policy/v1", "kind": "Eviction",
      "metadata": ["name": .string(name), "namespace": .string(namespace)],
    ]
    try send(.create(eviction, subresource: "eviction", of: existing(Pod.self, name, namespace)))
  }

  package func bind(_ name: String, in namespace: String = "default", to node: String) throws(APIStatus) {
    let binding: JSONValue = [
      "apiVersion": "v1", "kind": "Binding", "metadata": ["name": .string(name)],
      "target": ["kind": "Node", "name": .string(node)],
    ]
    try send(.create(binding, subresource: "binding", of: existing(Pod.self, name, namespace)))
  }

  /// Adds a ready node without taints. No kubelet runs on it, and it has no Lease.
  @discardableResult
  package func addNode(
    _ name: String, cpu: String = "4", memory: String = "16Gi", labels: FieldMap<String> = [:]
  ) throws(APIStatus) -> Node {
    let resources: JSONValue = ["cpu": .string(cpu), "memory": .string(memory), "pods": "110"]
    let time = JSONValue.string(now.text)
    let ready: JSONValue = [
      "type": "Ready", "status": "True", "lastHeartbeatTime": time, "lastTransitionTime": time,
    ]
    var node = Node(["status": ["capacity": resources, "allocatable": resources, "conditions": [ready]]])
    node.metadata.name = name
    node.metadata.labels = labels
    node.metadata.labels["kubernetes.io/hostname"] = name
    try create(node)
    // Admission taints a new node as not ready.
    return try update(Node.self, name) { $0.spec.taints = [] }
  }

  private func existing<Object: ResourceView>(
    _ type: Object.Type, _ name: String, _ namespace: String
  ) throws(APIStatus) -> Object {
    guard let object = get(type, name, in: namespace) else {
      throw .notFound(Object.resource.groupResource, name)
    }
    return object
  }

  private static func served<Object: ResourceView>(_ type: Object.Type) -> ServedResource {
    guard let served = BuiltInResources.catalog.resource(Object.resource) else {
      preconditionFailure("\(Object.resource) is not served")
    }
    return served
  }
}
