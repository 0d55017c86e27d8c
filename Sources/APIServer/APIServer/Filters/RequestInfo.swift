internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// What a path and a method ask for, as authorizers and the router read it. Paths of resources:
///
///     /api/v1[/namespaces/NAMESPACE]/RESOURCE[/NAME[/SUBRESOURCE[/…]]]
///     /apis/GROUP/VERSION[/namespaces/NAMESPACE]/RESOURCE[/NAME[/SUBRESOURCE[/…]]]
///
/// and the same with `watch` before the rest, which is older than the query of that name.
struct RequestInfo: Sendable, Equatable {
  var isResource = false
  /// Decoded, as it came otherwise.
  var path: String
  var verb: String
  var group = ""
  var version = ""
  var namespace = ""
  /// Whether the resource follows `/namespaces/NAMESPACE`. A namespace's own path also sets `namespace`.
  var isBelowNamespace = false
  var resource = ""
  var subresource = ""
  var name = ""
  /// What follows the subresource, percent-encoded as it came, with all its slashes; of a proxied path.
  var rest = ""
  /// By the older form of the path.
  var isWatchPath = false
  /// A list or watch of pods that shows only `PodAddresses`, and is authorized as their subresource.
  var onlyAddresses = false

  var resourceName: GroupVersionResource {
    GroupVersionResource(group: group, version: version, resource: resource)
  }

  /// - path: percent-encoded, without its query.
  init(method: String, path: String, query: QueryItems) {
    var path = path
    self = path.withUTF8 { RequestInfo(method: method, path: $0) }
    if isResource, name.isEmpty { takeCollection(query) }
  }

  private init(method: String, path bytes: UnsafeBufferPointer<UInt8>) {
    path = QueryItems.decoded(bytes: bytes, plusIsSpace: false)
    var segments = PathSegments(rest: bytes)
    guard let groupVersion = segments.takeGroupVersion() else {
      verb = method.lowercased()
      return
    }
    (group, version) = groupVersion
    isResource = true
    isWatchPath = segments.take(unlessLast: "watch")
    verb = isWatchPath ? "watch" : Self.verb(method)
    var inside = segments
    if inside.take(unlessLast: "namespaces") {
      namespace = inside.takeDecoded()
      // Else it is about the namespace itself.
      isBelowNamespace = !inside.isAtEnd && !inside.begins("status") && !inside.begins("finalize")
      if isBelowNamespace { segments = inside }
    }
    resource = segments.takeDecoded()
    name = segments.takeDecoded()
    subresource = segments.takeDecoded()
    if !subresource.isEmpty { rest = String(decoding: segments.rest, as: UTF8.self) }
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
    if resource == "pods", group.isEmpty, verb == "list" || verb == "watch" {
      onlyAddresses = query[PodAddresses.parameter] == "true"
    }
    guard !isWatchPath, verb == "list" || verb == "watch" || verb == "deletecollection" else { return }
    labelSelector = query["labelSelector"] ?? ""
    guard let selector = query["fieldSelector"], selector.utf8.count < 1000 else { return }
    // One that can't be read is refused when the request is answered.
    fieldSelector = (try? FieldSelector.parse(selector)) ?? .everything
  }

  /// The one object that a collection's field selector names; empty where there is none. Only lists and
  /// watches can be granted by that name.
  var selectedName: String {
    let name = fieldSelector.required("metadata.name") ?? ""
    return name.isEmpty || verb == "deletecollection" || !NameRules.pathSegment(name).isEmpty ? "" : name
  }
  /// Kubelets may ask for what is on their node alone.
  private var fieldSelector = FieldSelector.everything
  private var labelSelector = ""

  func attributes(of user: UserInfo) -> RequestAttributes {
    RequestAttributes(
      user: user, verb: verb, isResource: isResource, path: path, group: group, version: version,
      resource: resource, subresource: onlyAddresses ? PodAddresses.subresource : subresource,
      namespace: namespace,
      name: name.isEmpty ? selectedName : name, fieldSelector: fieldSelector, labelSelector: labelSelector)
  }
}

/// What stands between the slashes of a path, from its start on. Several slashes count as one.
private struct PathSegments {
  var rest: UnsafeBufferPointer<UInt8>

  var isAtEnd: Bool { rest.allSatisfy { $0 == UInt8(ascii: "/") } }

  /// Empty at the end.
  private mutating func take() -> UnsafeBufferPointer<UInt8> {
    var start = 0
    while start < rest.count, rest[start] == UInt8(ascii: "/") { start += 1 }
    var end = start
    while end < rest.count, rest[end] != UInt8(ascii: "/") { end += 1 }
    defer { rest = rest.extracting(end...) }
    return rest.extracting(start..<end)
  }

  mutating func takeDecoded() -> String { QueryItems.decoded(bytes: take(), plusIsSpace: false) }

  func begins(_ word: StaticString) -> Bool {
    var ahead = self
    return word.withUTF8Buffer { ahead.take().elementsEqual($0) }
  }

  mutating func take(unlessLast word: StaticString) -> Bool {
    guard begins(word) else { return false }
    var ahead = self
    _ = ahead.take()
    if !ahead.isAtEnd { self = ahead }
    return !ahead.isAtEnd
  }

  /// nil for a path that leads to no resource.
  mutating func takeGroupVersion() -> (String, String)? {
    let hasGroup = take(unlessLast: "apis")
    guard hasGroup || take(unlessLast: "api") else { return nil }
    let group = hasGroup ? String(decoding: take(), as: UTF8.self) : ""
    let version = String(decoding: take(), as: UTF8.self)
    return isAtEnd ? nil : (group, version)
  }
}
