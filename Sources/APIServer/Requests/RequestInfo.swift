package import KubeAccess
internal import KubeObject
package import KubeSchema

/// What a path and a method ask for, as authorizers and the router read it. Paths of resources:
///
///     /api/v1[/namespaces/NAMESPACE]/RESOURCE[/NAME[/SUBRESOURCE[/…]]]
///     /apis/GROUP/VERSION[/namespaces/NAMESPACE]/RESOURCE[/NAME[/SUBRESOURCE[/…]]]
///
/// and the same with `watch` before the rest, which is older than the query of that name.
package struct RequestInfo: Sendable, Equatable {
  package var isResource = false
  /// Decoded, as it came otherwise.
  package var path: String
  package var verb: String
  package var group = ""
  package var version = ""
  package var namespace = ""
  package var resource = ""
  package var subresource = ""
  package var name = ""
  /// What follows the subresource, percent-encoded as it came, with all its slashes; of a proxied path.
  package var rest = ""
  /// By the older form of the path.
  package var isWatchPath = false

  package var resourceName: GroupVersionResource {
    GroupVersionResource(group: group, version: version, resource: resource)
  }

  /// - path: percent-encoded, without its query.
  package init(method: String, path: String, query: QueryItems) {
    self.path = QueryItems.decoded(path.utf8, plusIsSpace: false)
    verb = method.lowercased()
    let raw = path.utf8.split(separator: UInt8(ascii: "/")).map { Substring($0) }
    guard var parts = Self.resourceParts(raw, &self) else { return }
    guard !parts.isEmpty else { return }
    isResource = true
    verb = Self.verb(method)
    if parts[0] == "watch", parts.count > 1 {
      isWatchPath = true
      verb = "watch"
      parts.removeFirst()
    }
    takeNamespace(&parts)
    resource = decoded(parts[0])
    if parts.count > 1 { name = decoded(parts[1]) }
    if parts.count > 2 {
      subresource = decoded(parts[2])
      rest = String(decoding: path.utf8[parts[2].endIndex...], as: UTF8.self)
    }
    if name.isEmpty { takeCollection(query) }
  }

  private func decoded(_ part: Substring) -> String { QueryItems.decoded(part.utf8, plusIsSpace: false) }

  /// What follows group and version; nil for other paths.
  private static func resourceParts(_ parts: [Substring], _ info: inout RequestInfo) -> [Substring]? {
    switch parts.first {
    case "api"? where parts.count >= 3:
      info.version = String(parts[1])
      return Array(parts[2...])
    case "apis"? where parts.count >= 4:
      info.group = String(parts[1])
      info.version = String(parts[2])
      return Array(parts[3...])
    default: return nil
    }
  }

  /// Of `namespaces/NAME/…`, where what follows is a resource and no subresource of the namespace itself.
  private mutating func takeNamespace(_ parts: inout [Substring]) {
    guard parts[0] == "namespaces", parts.count > 1 else { return }
    namespace = decoded(parts[1])
    if parts.count > 2, parts[2] != "status", parts[2] != "finalize" { parts.removeFirst(2) }
  }

  private static func verb(_ method: String) -> String {
    switch method {
    case "POST": "create"
    case "GET", "HEAD": "get"
    case "PUT": "update"
    case "PATCH": "patch"
    case "DELETE": "delete"
    default: ""
    }
  }

  /// Without a name it is about many; a field selector may still name one, by which access to it can be
  /// granted.
  private mutating func takeCollection(_ query: QueryItems) {
    if verb == "get" {
      let isWatch = query["watch"].map { !["false", "0"].contains($0.lowercased()) } ?? false
      verb = isWatch ? "watch" : "list"
    } else if verb == "delete" {
      verb = "deletecollection"
    }
    guard verb == "list" || verb == "watch" || verb == "deletecollection",
      let selector = query["fieldSelector"], selector.utf8.count < 1000
    else { return }
    // One that can't be read is refused when the request is answered.
    fieldSelector = (try? FieldSelector.parse(selector)) ?? .everything
  }

  /// The one object that a collection's field selector names; empty where there is none.
  package var selectedName: String {
    let name = fieldSelector.required("metadata.name") ?? ""
    return name.utf8.contains(UInt8(ascii: "/")) ? "" : name
  }
  /// Kubelets may ask for what is on their node alone.
  private var fieldSelector = FieldSelector.everything

  package func attributes(of user: UserInfo) -> RequestAttributes {
    RequestAttributes(
      user: user, verb: verb, isResource: isResource, path: path, group: group, version: version,
      resource: resource, subresource: subresource, namespace: namespace,
      name: name.isEmpty ? selectedName : name, fieldSelector: fieldSelector)
  }
}
