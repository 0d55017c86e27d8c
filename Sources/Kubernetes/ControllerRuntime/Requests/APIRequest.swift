package import KubeClient
package import KubeObject
package import KubeSchema
package import KubeTypes

/// The body of a successful response, or the Status of a failed request. A failure with `isUnknownOutcome` may
/// have taken effect.
package typealias APIResponse = Result<JSONValue, APIStatus>

/// A request to the API server, as a value.
package struct APIRequest: Sendable {
  package enum Verb: Sendable {
    case get
    /// The response is a List whose `items` all have `kind` and `apiVersion`.
    case list(ListOptions)
    case create(JSONValue)
    case update(JSONValue)
    case patch(PatchType, JSONValue)
    case delete(DeleteOptions)
    case deleteCollection(ListOptions, DeleteOptions)
    /// The response is an array of the aggregated discovery documents of `/api` and `/apis`.
    case discovery
  }

  package var resource: GroupVersionResource
  package var namespace: String
  /// Empty for a request to a collection, which includes creating an object.
  package var name: String
  package var subresource: String
  package var verb: Verb
  /// More query parameters, such as `fieldManager` and `force` for server-side apply.
  package var parameters: [String: String] = [:]
  /// The caller reads only the `metadata` of the response, so the rest need not be sent or decoded.
  package var onlyMetadata = false
  /// A reconciler's request is sent as the controller manager itself, not as the reconciler's service account.
  package var usesOwnIdentity = false

  package init(
    resource: GroupVersionResource, namespace: String = "", name: String = "", subresource: String = "",
    verb: Verb
  ) {
    self.resource = resource
    self.namespace = namespace
    self.name = name
    self.subresource = subresource
    self.verb = verb
  }

  /// The object that the request is about. The name is empty if it is still to be generated.
  package var key: ObjectKey {
    ObjectKey(namespace: namespace, name: name.isEmpty ? body?.name ?? "" : name)
  }

  /// The object of a create or an update, or the patch.
  package var body: JSONValue? {
    switch verb {
    case .create(let body), .update(let body), .patch(_, let body): body
    default: nil
    }
  }

  /// The verb as RBAC names it.
  package var verbName: String {
    switch verb {
    case .get, .discovery: "get"
    case .list: "list"
    case .create: "create"
    case .update: "update"
    case .patch: "patch"
    case .delete: "delete"
    case .deleteCollection: "deletecollection"
    }
  }

  package var isWrite: Bool {
    switch verb {
    case .get, .list, .discovery: false
    default: true
    }
  }
}

extension APIRequest: CustomStringConvertible {
  /// For example `update deployments/status default/web`. A name to be generated ends with `*`.
  package var description: String {
    if case .discovery = verb { return "discovery" }
    var target = key.name
    if target.isEmpty, let prefix = body?.optionalString(at: "metadata", "generateName") {
      target = prefix + "*"
    }
    let path = [resource.resource, subresource].filter { !$0.isEmpty }.joined(separator: "/")
    let place = [namespace, target].filter { !$0.isEmpty }.joined(separator: "/")
    return [verbName, path, place].filter { !$0.isEmpty }.joined(separator: " ")
  }
}

// MARK: Reads

extension APIRequest {
  package static func get(_ resource: GroupVersionResource, _ key: ObjectKey, subresource: String = "")
    -> Self
  {
    Self(resource: resource, namespace: key.namespace, name: key.name, subresource: subresource, verb: .get)
  }

  package static func list(
    _ resource: GroupVersionResource, namespace: String = "", _ options: ListOptions = ListOptions()
  ) -> Self {
    Self(resource: resource, namespace: namespace, verb: .list(options))
  }

  /// Read the response with `Discovery(response.array ?? [])`.
  package static var discovery: Self {
    Self(resource: GroupVersionResource(group: "", version: "", resource: ""), verb: .discovery)
  }
}

// MARK: Writes

extension APIRequest {
  package static func create<Object: ResourceView>(_ object: Object) -> Self {
    Self(resource: Object.resource, namespace: object.namespace, verb: .create(object.json))
  }

  /// Posts to a subresource of an object: a binding, an eviction or a token.
  package static func create<Object: ResourceView>(
    _ body: JSONValue, subresource: String, of object: Object
  ) -> Self {
    Self(Object.resource, object.key, subresource, .create(body))
  }

  /// The view's UID and resource version are the preconditions.
  package static func update<Object: ResourceView>(_ object: Object, subresource: String = "") -> Self {
    Self(Object.resource, object.key, subresource, .update(object.json))
  }

  package static func updateStatus<Object: ResourceView>(_ object: Object) -> Self {
    update(object, subresource: "status")
  }

  /// The view's UID is the precondition.
  package static func patch<Object: ResourceView>(
    _ object: Object, _ type: PatchType, _ patch: JSONValue, subresource: String = ""
  ) -> Self {
    .patch(Object.resource, object.key, uid: object.uid, type, patch, subresource: subresource)
  }

  /// For resources that have no view. An empty `uid` is no precondition.
  package static func patch(
    _ resource: GroupVersionResource, _ key: ObjectKey, uid: String, _ type: PatchType, _ patch: JSONValue,
    subresource: String = ""
  ) -> Self {
    var patch = patch
    if !uid.isEmpty {
      if type == .json {
        let test: JSONValue = ["op": "test", "path": "/metadata/uid", "value": .string(uid)]
        patch = .array([test] + (patch.array ?? []))
      } else {
        patch.set("metadata", "uid", to: .string(uid))
      }
    }
    return Self(resource, key, subresource, .patch(type, patch))
  }

  /// The view's UID is the precondition, and with `ifUnchanged` also its resource version.
  package static func delete<Object: ResourceView>(
    _ object: Object, propagation: DeleteOptions.Propagation? = nil, gracePeriodSeconds: Int? = nil,
    ifUnchanged: Bool = false
  ) -> Self {
    var options = DeleteOptions(
      propagation: propagation, gracePeriodSeconds: gracePeriodSeconds, uid: object.uid)
    if ifUnchanged { options.resourceVersion = object.resourceVersion }
    return .delete(Object.resource, object.key, options)
  }

  package static func delete(
    _ resource: GroupVersionResource, _ key: ObjectKey, _ options: DeleteOptions
  ) -> Self {
    Self(resource, key, "", .delete(options))
  }

  package static func deleteCollection(
    _ resource: GroupVersionResource, namespace: String, _ selection: ListOptions = ListOptions(),
    _ options: DeleteOptions = DeleteOptions()
  ) -> Self {
    Self(resource: resource, namespace: namespace, verb: .deleteCollection(selection, options))
  }

  private init(_ resource: GroupVersionResource, _ key: ObjectKey, _ subresource: String, _ verb: Verb) {
    self.init(
      resource: resource, namespace: key.namespace, name: key.name, subresource: subresource, verb: verb)
  }
}
