internal import HTTP
package import KubeObject
package import KubeSchema

extension KubeClient {
  package static func accept(_ onlyMetadata: Bool, isList: Bool = false) -> String {
    guard onlyMetadata else { return "application/json" }
    return
      "application/json;as=PartialObjectMetadata\(isList ? "List" : "");g=meta.k8s.io;v=v1,application/json"
  }

  /// `resourceVersion`: nil for the newest state, "0" for what the server has at hand.
  package func get(
    _ resource: GroupVersionResource, _ name: String, in namespace: String = "", subresource: String = "",
    resourceVersion: String? = nil, onlyMetadata: Bool = false
  ) async throws(APIStatus) -> JSONValue {
    let path = RequestText.path(resource, namespace: namespace, name: name, subresource: subresource)
    return try await call(
      "GET", path, resourceVersion.map { [("resourceVersion", $0)] } ?? [], accept: Self.accept(onlyMetadata))
  }

  /// One page, or all where `options.limit` is 0. Without a namespace those of all namespaces.
  package func list(
    _ resource: GroupVersionResource, in namespace: String = "", _ options: ListOptions = ListOptions()
  ) async throws(APIStatus) -> ObjectList {
    let path = RequestText.path(resource, namespace: namespace)
    let accept = Self.accept(options.onlyMetadata, isList: true)
    return ObjectList(try await call("GET", path, options.query, accept: accept))
  }

  /// Page after page, of one state: all objects are those of one moment. Where that moment is over before the
  /// last page (410), it begins again, with all objects at once.
  package func listAll(
    _ resource: GroupVersionResource, in namespace: String = "",
    _ options: ListOptions = ListOptions(limit: 500)
  ) async throws(APIStatus) -> ObjectList {
    var page = try await list(resource, in: namespace, options)
    var all = page.items
    var next = options
    next.resourceVersion = nil
    next.resourceVersionMatch = nil
    while !page.continuation.isEmpty {
      next.continuation = page.continuation
      do throws(APIStatus) {
        page = try await list(resource, in: namespace, next)
      } catch {
        guard error.isExpired else { throw error }
        next.continuation = ""
        next.limit = 0
        return try await list(resource, in: namespace, next)
      }
      all += page.items
    }
    return ObjectList(items: all, resourceVersion: page.resourceVersion)
  }

  /// The changes after `options.resourceVersion`, as they come.
  package func watch(
    _ resource: GroupVersionResource, in namespace: String = "", _ options: ListOptions = ListOptions()
  ) async throws(APIStatus) -> Watch {
    let path = RequestText.path(resource, namespace: namespace)
    let query = RequestText.query([("watch", "true")] + options.query)
    var request = Call(method: "GET", path: path + query, timeout: timeout)
    request.headers["accept"] = Self.accept(options.onlyMetadata)
    return Watch(try await send(request).body)
  }
}
