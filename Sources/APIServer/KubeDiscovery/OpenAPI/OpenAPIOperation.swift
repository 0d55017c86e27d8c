internal import KubeObject
internal import KubeSchema

/// What can be done at a path with one method, in terms that both editions of OpenAPI have words for.
struct OpenAPIOperation {
  /// `x-kubernetes-action`; nil for what isn't about a resource.
  var action: String?
  /// What clients that are made from the document call the operation.
  var id: String
  var tag: String
  var kind: GroupVersionKind?
  var parameters: [OpenAPIParameter] = []
  var consumes: [String] = []
  var produces: [String]
  /// The schema of what is sent; nil where nothing is.
  var body: JSONValue?
  var isBodyRequired = true
  /// The schema of the answer.
  var response: JSONValue
  var codes: [Int] = [200]

  static func kind(_ kind: GroupVersionKind) -> JSONValue {
    ["group": .string(kind.group), "kind": .string(kind.kind), "version": .string(kind.version)]
  }

  func document(_ edition: OpenAPIEdition) -> JSONValue {
    var result: JSONObject = ["operationId": .string(id), "tags": [.string(tag)]]
    var parameters = self.parameters.map { $0.document(edition) }
    switch edition {
    case .v2:
      if let body {
        var parameter: JSONObject = ["in": "body", "name": "body", "schema": body]
        if isBodyRequired { parameter["required"] = true }
        parameters.insert(.object(parameter), at: 0)
        result["consumes"] = .array(consumes.map { .string($0) })
      }
      result["produces"] = .array(produces.map { .string($0) })
      result["schemes"] = ["https"]
    case .v3:
      if let body {
        var request: JSONObject = ["content": content(consumes, body)]
        if isBodyRequired { request["required"] = true }
        result["requestBody"] = .object(request)
      }
    }
    if !parameters.isEmpty { result["parameters"] = .array(parameters) }
    result["responses"] = responses(edition)
    if let action { result["x-kubernetes-action"] = .string(action) }
    if let kind { result["x-kubernetes-group-version-kind"] = Self.kind(kind) }
    return .object(result)
  }

  private func responses(_ edition: OpenAPIEdition) -> JSONValue {
    var responses: JSONObject = [:]
    let content = edition == .v3 ? content(produces, response) : .null
    for code in codes {
      let description: JSONValue = code == 200 ? "OK" : code == 201 ? "Created" : "Accepted"
      responses[String(code)] =
        edition == .v2
        ? ["description": description, "schema": response] : ["description": description, "content": content]
    }
    responses["401"] = ["description": "Unauthorized"]
    return .object(responses)
  }

  private func content(_ mediaTypes: [String], _ schema: JSONValue) -> JSONValue {
    var content = JSONObject(minimumCapacity: mediaTypes.count)
    for type in mediaTypes { content[type] = ["schema": schema] }
    return .object(content)
  }
}

/// A path, with what can be done there.
struct OpenAPIPath {
  let path: String
  /// By method, in lower case.
  var operations: [(method: String, operation: OpenAPIOperation)]
  /// Those that all operations have.
  var parameters: [OpenAPIParameter] = []

  func document(_ edition: OpenAPIEdition) -> JSONValue {
    var result = JSONObject(minimumCapacity: operations.count + 1)
    for (method, operation) in operations { result[method] = operation.document(edition) }
    if !parameters.isEmpty { result["parameters"] = .array(parameters.map { $0.document(edition) }) }
    return .object(result)
  }
}
