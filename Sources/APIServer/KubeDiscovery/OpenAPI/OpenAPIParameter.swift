internal import KubeObject
internal import KubeSchema

/// What a request says in its path or its query.
struct OpenAPIParameter: Sendable {
  let name: String
  var isInPath = false
  let type: String

  func document(_ edition: OpenAPIEdition) -> JSONValue {
    var result: JSONObject = ["name": .string(name), "in": isInPath ? "path" : "query"]
    if isInPath { result["required"] = true }
    if edition == .v2 {
      result["type"] = .string(type)
      result["uniqueItems"] = true
    } else {
      result["schema"] = ["type": .string(type), "uniqueItems": true]
    }
    return .object(result)
  }

  static func path(_ name: String) -> OpenAPIParameter {
    OpenAPIParameter(name: name, isInPath: true, type: "string")
  }

  static let pretty = OpenAPIParameter(name: "pretty", type: "string")

  private static func all(_ names: String) -> [OpenAPIParameter] {
    names.split(separator: " ").map { name in
      let type =
        switch name {
        case "allowWatchBookmarks", "force", "ignoreStoreReadErrorWithClusterBreakingPotential",
          "orphanDependents", "sendInitialEvents", "watch":
          "boolean"
        case "gracePeriodSeconds", "limit", "timeoutSeconds": "integer"
        default: "string"
        }
      return OpenAPIParameter(name: String(name), type: type)
    }
  }

  static let listing = all(
    "allowWatchBookmarks continue fieldSelector labelSelector limit resourceVersion resourceVersionMatch "
      + "sendInitialEvents timeoutSeconds watch")
  static let writing = all("dryRun fieldManager fieldValidation")
  static let patching = all("dryRun fieldManager fieldValidation force")
  static let deleting = all(
    "dryRun gracePeriodSeconds ignoreStoreReadErrorWithClusterBreakingPotential orphanDependents "
      + "propagationPolicy")
  static let deletingMany = all(
    "continue dryRun fieldSelector gracePeriodSeconds ignoreStoreReadErrorWithClusterBreakingPotential "
      + "labelSelector limit orphanDependents propagationPolicy resourceVersion resourceVersionMatch "
      + "sendInitialEvents timeoutSeconds")

  /// The options of a connection, which stand in the query: `PodExecOptions`.
  static func options(_ type: String) -> [OpenAPIParameter] {
    let schema = Schema.shared
    guard let id = schema.type(named: "io.k8s.api.core.v1." + type) else { return [] }
    return schema[id].fields.compactMap { field in
      let type: String
      switch field.type {
      case .boolean: type = "boolean"
      case .int32, .int64, .array(.int32): type = "integer"
      case .string, .array(.string): type = "string"
      default: return nil
      }
      return ["kind", "apiVersion"].contains(field.name)
        ? nil : OpenAPIParameter(name: field.name, type: type)
    }
  }
}
