package import KubeObject
package import KubeSchema

/// Each gives the object as it is after the write. Where no namespace is given, the object's own counts.
extension KubeClient {
  private static func path(
    _ resource: GroupVersionResource, _ object: JSONValue, _ namespace: String, _ name: String,
    _ subresource: String
  ) -> String {
    RequestText.path(
      resource, namespace: namespace.isEmpty ? object.namespace : namespace, name: name,
      subresource: subresource)
  }

  /// With `name` and `subresource` what is made is an object's: an eviction, a token, a binding.
  package func create(
    _ resource: GroupVersionResource, _ object: JSONValue, in namespace: String = "", name: String = "",
    subresource: String = "", _ options: WriteOptions = WriteOptions()
  ) async throws(APIStatus) -> JSONValue {
    let path = Self.path(resource, object, namespace, name, subresource)
    return try await call("POST", path, options.query, body: object)
  }

  /// Where the object has a resource version, only that one is replaced: else it is a Conflict.
  package func update(
    _ resource: GroupVersionResource, _ object: JSONValue, in namespace: String = "",
    subresource: String = "",
    _ options: WriteOptions = WriteOptions()
  ) async throws(APIStatus) -> JSONValue {
    let path = Self.path(resource, object, namespace, object.name, subresource)
    return try await call("PUT", path, options.query, body: object)
  }

  package func updateStatus(
    _ resource: GroupVersionResource, _ object: JSONValue, in namespace: String = "",
    _ options: WriteOptions = WriteOptions()
  ) async throws(APIStatus) -> JSONValue {
    try await update(resource, object, in: namespace, subresource: "status", options)
  }

  package func patch(
    _ resource: GroupVersionResource, _ name: String, in namespace: String = "", _ type: PatchType,
    _ patch: JSONValue, subresource: String = "", _ options: WriteOptions = WriteOptions()
  ) async throws(APIStatus) -> JSONValue {
    let path = RequestText.path(resource, namespace: namespace, name: name, subresource: subresource)
    return try await call("PATCH", path, options.query, body: patch, contentType: type.rawValue)
  }

  /// Server-side apply: `object` holds the fields that `manager` wants, and no others. Forced, it takes them
  /// from other managers: what controllers do.
  package func apply(
    _ resource: GroupVersionResource, _ object: JSONValue, in namespace: String = "",
    subresource: String = "",
    manager: String, isForced: Bool = false
  ) async throws(APIStatus) -> JSONValue {
    var options = WriteOptions(fieldManager: manager)
    options.isForced = isForced
    return try await patch(
      resource, object.name, in: namespace.isEmpty ? object.namespace : namespace, .apply, object,
      subresource: subresource, options)
  }

  /// The object as it was last, or as it is while it waits for finalizers; or a Status.
  @discardableResult
  package func delete(
    _ resource: GroupVersionResource, _ name: String, in namespace: String = "",
    _ options: DeleteOptions = DeleteOptions()
  ) async throws(APIStatus) -> JSONValue {
    let path = RequestText.path(resource, namespace: namespace, name: name)
    return try await call("DELETE", path, [], body: options.json)
  }

  package func deleteCollection(
    _ resource: GroupVersionResource, in namespace: String = "", _ selection: ListOptions = ListOptions(),
    _ options: DeleteOptions = DeleteOptions()
  ) async throws(APIStatus) {
    let path = RequestText.path(resource, namespace: namespace)
    _ = try await call("DELETE", path, selection.query, body: options.json)
  }
}
