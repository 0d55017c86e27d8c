internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubeSchema

/// The paths of a resource, with what can be done there.
struct OpenAPIPaths {
  private let resource: ServedResource
  private let names: OperationNames
  private let root: String
  /// What the names of operations have for a resource within a namespace.
  private let scope: String

  private static let readable = [
    "application/json", "application/yaml", "application/vnd.kubernetes.protobuf",
  ]
  private static let watchable =
    readable + ["application/json;stream=watch", "application/vnd.kubernetes.protobuf;stream=watch"]
  private static let patches = [
    "application/json-patch+json", "application/merge-patch+json", "application/apply-patch+yaml",
  ]

  init(_ resource: ServedResource, in version: ServedCatalog.Version) {
    self.resource = resource
    names = OperationNames(group: version.group, version: version.version)
    root = (version.group.isEmpty ? "/api/" : "/apis/") + version.apiVersion
    scope = resource.isNamespaced ? "Namespaced" : ""
  }

  func all(_ schemas: inout OpenAPISchemas) -> [OpenAPIPath] {
    let plural = resource.name.resource
    let collection = root + (resource.isNamespaced ? "/namespaces/{namespace}/" : "/") + plural
    let space = resource.isNamespaced ? [OpenAPIParameter.path("namespace")] : []
    let name = OpenAPIParameter.path("name")
    var paths = [
      OpenAPIPath(
        path: collection, operations: ofCollection(&schemas), parameters: space + [.pretty]),
      OpenAPIPath(
        path: collection + "/{name}", operations: ofObject(&schemas), parameters: space + [name, .pretty]),
    ]
    if resource.isNamespaced, resource.verbs.contains("list") {
      paths.append(
        OpenAPIPath(
          path: "\(root)/\(plural)",
          operations: [("get", list("list", resource.kind.kind + "ForAllNamespaces", &schemas))],
          parameters: [.pretty]))
    }
    for subresource in resource.subresources {
      let path = "\(collection)/{name}/\(subresource.name)"
      if subresource.kind.kind.hasSuffix("Options") {
        paths += connections(subresource, path, space + [name])
      } else {
        let operations = self.operations(subresource, &schemas)
        paths.append(OpenAPIPath(path: path, operations: operations, parameters: space + [name, .pretty]))
      }
    }
    if resource.custom == nil, resource.verbs.contains("watch") { paths += watches(&schemas, space) }
    return paths.filter { !$0.operations.isEmpty }
  }

  private typealias Operations = [(method: String, operation: OpenAPIOperation)]

  private var produces: [String] { resource.custom == nil ? Self.readable : Array(Self.readable.prefix(2)) }

  private func ofCollection(_ schemas: inout OpenAPISchemas) -> Operations {
    let name = scope + resource.kind.kind
    var operations: Operations = []
    for verb in resource.verbs {
      switch verb {
      case "list": operations.append(("get", list("list", name, &schemas)))
      case "create": operations.append(("post", creation(name, resource.kind, &schemas)))
      case "deletecollection":
        var operation = removal("deletecollection", names("delete", "Collection" + name), &schemas)
        operation.parameters = OpenAPIParameter.deletingMany
        operations.append(("delete", operation))
      default: continue
      }
    }
    return operations
  }

  private func ofObject(_ schemas: inout OpenAPISchemas) -> Operations {
    let name = scope + resource.kind.kind
    var operations = changes(resource.verbs, name, resource.kind, &schemas)
    if resource.verbs.contains("delete") {
      var operation = removal("delete", names("delete", name), &schemas)
      operation.codes = [200, 202]
      operations.append(("delete", operation))
    }
    return operations
  }

  private func operations(
    _ subresource: ServedResource.Subresource, _ schemas: inout OpenAPISchemas
  ) -> Operations {
    let name = scope + resource.kind.kind + OperationNames.title(subresource.name)
    var operations = changes(subresource.verbs, name, subresource.kind, &schemas)
    if subresource.name == "log" {
      for index in operations.indices {
        operations[index].operation.response = ["type": "string"]
        operations[index].operation.produces = ["text/plain"] + Self.readable
        operations[index].operation.parameters = OpenAPIParameter.options("PodLogOptions")
      }
    }
    if subresource.verbs.contains("create") {
      operations.append(("post", creation(name, subresource.kind, &schemas)))
    }
    return operations
  }

  /// What is read and changed by its name.
  private func changes(
    _ verbs: [String], _ name: String, _ kind: GroupVersionKind, _ schemas: inout OpenAPISchemas
  ) -> Operations {
    let object = schema(of: kind, &schemas)
    var operations: Operations = []
    for verb in verbs {
      var operation = operation("get", names("read", name), kind, object)
      switch verb {
      case "get": operations.append(("get", operation))
      case "update":
        operation.action = "put"
        operation.id = names("replace", name)
        operation.parameters = OpenAPIParameter.writing
        (operation.consumes, operation.body) = (["*/*"], object)
        operation.codes = [200, 201]
        operations.append(("put", operation))
      case "patch":
        operation.action = "patch"
        operation.id = names("patch", name)
        operation.parameters = OpenAPIParameter.patching
        operation.consumes =
          Self.patches + (resource.custom == nil ? ["application/strategic-merge-patch+json"] : [])
        operation.body = schemas.reference(meta: "Patch")
        operation.codes = [200, 201]
        operations.append(("patch", operation))
      default: continue
      }
    }
    return operations
  }
}

extension OpenAPIPaths {
  private func operation(
    _ action: String, _ id: String, _ kind: GroupVersionKind, _ response: JSONValue
  ) -> OpenAPIOperation {
    OpenAPIOperation(
      action: action, id: id, tag: names.tag, kind: kind, produces: produces, response: response)
  }

  private func schema(of kind: GroupVersionKind, _ schemas: inout OpenAPISchemas) -> JSONValue {
    if let custom = resource.custom, kind == resource.kind { return schemas.reference(custom) }
    return schemas.reference(kind)
  }

  private func list(_ verb: String, _ name: String, _ schemas: inout OpenAPISchemas) -> OpenAPIOperation {
    let kind = GroupVersionKind(
      group: resource.kind.group, version: resource.kind.version, kind: resource.listKind)
    let response = resource.custom.map { schemas.reference(listOf: $0) } ?? schemas.reference(kind)
    var operation = operation("list", names(verb, name), resource.kind, response)
    operation.parameters = OpenAPIParameter.listing
    if resource.custom == nil { operation.produces = Self.watchable }
    return operation
  }

  private func creation(
    _ name: String, _ kind: GroupVersionKind, _ schemas: inout OpenAPISchemas
  ) -> OpenAPIOperation {
    let object = schema(of: kind, &schemas)
    var operation = operation("post", names("create", name), kind, object)
    operation.parameters = OpenAPIParameter.writing
    (operation.consumes, operation.body) = (["*/*"], object)
    operation.codes = [200, 201, 202]
    return operation
  }

  private func removal(_ action: String, _ id: String, _ schemas: inout OpenAPISchemas) -> OpenAPIOperation {
    var operation = operation(action, id, resource.kind, schemas.reference(meta: "Status"))
    operation.parameters = OpenAPIParameter.deleting
    (operation.consumes, operation.body) = (["*/*"], schemas.reference(meta: "DeleteOptions"))
    operation.isBodyRequired = false
    return operation
  }

  /// What upstream still has from before lists could be watched.
  private func watches(_ schemas: inout OpenAPISchemas, _ space: [OpenAPIParameter]) -> [OpenAPIPath] {
    let kind = resource.kind.kind
    func path(
      _ action: String, _ path: String, _ name: String, _ parameters: [OpenAPIParameter],
      _ event: JSONValue
    ) -> OpenAPIPath {
      var operation = operation(action, names("watch", name), resource.kind, event)
      operation.parameters = OpenAPIParameter.listing
      operation.produces = Self.watchable
      return OpenAPIPath(
        path: root + "/watch" + path, operations: [("get", operation)], parameters: parameters + [.pretty])
    }
    let event = schemas.reference(meta: "WatchEvent")
    let plural = "/" + resource.name.resource
    let within = resource.isNamespaced ? "/namespaces/{namespace}" + plural : plural
    var paths = [path("watchlist", within, "\(scope)\(kind)List", space, event)]
    if resource.verbs.contains("get") {
      paths.append(path("watch", within + "/{name}", scope + kind, space + [.path("name")], event))
    }
    if resource.isNamespaced {
      paths.append(path("watchlist", plural, kind + "ListForAllNamespaces", [], event))
    }
    return paths
  }

  /// What leads through the server to a node, a pod or a service.
  private func connections(
    _ subresource: ServedResource.Subresource, _ path: String, _ parameters: [OpenAPIParameter]
  ) -> [OpenAPIPath] {
    let methods: [String: String] = ["create": "post", "update": "put"]
    let isProxy = subresource.name == "proxy"
    let options = OpenAPIParameter.options(subresource.kind.kind)
    let name = scope + resource.kind.kind + OperationNames.title(subresource.name)
    func operations(_ suffix: String) -> Operations {
      (subresource.verbs.map { methods[$0] ?? $0 } + (isProxy ? ["head", "options"] : [])).map { method in
        var operation = operation(
          "connect", names("connect", OperationNames.title(method) + name + suffix), subresource.kind,
          ["type": "string"])
        operation.produces = ["*/*"]
        operation.parameters = options
        return (method, operation)
      }
    }
    let plain = OpenAPIPath(path: path, operations: operations(""), parameters: parameters)
    guard isProxy else { return [plain] }
    let deeper = OpenAPIPath(
      path: path + "/{path}", operations: operations("WithPath"), parameters: parameters + [.path("path")])
    return [plain, deeper]
  }
}
