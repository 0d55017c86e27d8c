internal import KubeAccess
internal import KubeObject

/// One stage of one request. Its bodies are decoded only when a backend writes it, away from the event loops.
package struct AuditEvent: Sendable {
  var verdict: AuditPolicy.Verdict
  var id: String
  var stage = AuditStage.requestReceived
  var uri: String
  /// Its user is the authenticated one.
  var request: RequestAttributes
  var impersonatedUser: UserInfo?
  var sourceIPs: [String]
  var userAgent: String
  var code: Int?
  var requestBody: AuditBody?
  var responseBody: AuditBody?
  var received: Timestamp
  var stageTime: Timestamp
  var annotations: [RequestNotes.Annotation] = []
  var isTruncated = false

  /// An estimate of the memory that the event keeps while it waits for a backend.
  var retainedBytes: Int {
    let bodies = (requestBody?.bytes.count ?? 0) + (responseBody?.bytes.count ?? 0)
    return annotations.reduce(1024 + 2 * uri.utf8.count + bodies) { $0 + $1.value.utf8.count }
  }

  /// The Event of `audit.k8s.io/v1`, with kube-apiserver's order of fields.
  var json: JSONValue {
    let (requestObject, responseObject) = (requestBody?.decoded(), responseBody?.decoded())
    var event: JSONValue = [
      "kind": "Event", "apiVersion": "audit.k8s.io/v1", "level": .string(verdict.level.rawValue),
      "auditID": .string(id), "stage": .string(stage.rawValue), "requestURI": .string(uri),
      "verb": .string(request.verb), "user": request.user.json,
    ]
    event["impersonatedUser"] = impersonatedUser?.json
    if !sourceIPs.isEmpty { event["sourceIPs"] = .strings(sourceIPs) }
    if !userAgent.isEmpty { event["userAgent"] = .string(userAgent) }
    if request.isResource { event["objectRef"] = objectReference(requestObject) }
    event["responseStatus"] = code.map { status($0, responseObject) }
    if verdict.level != .metadata {
      event["requestObject"] = request.verb == "patch" ? requestObject : requestObject.map(trimmed)
    }
    if verdict.level == .requestResponse, let responseObject, !responseObject.kind.isEmpty {
      event["responseObject"] = trimmed(responseObject)
    }
    event["requestReceivedTimestamp"] = .string(received.microText)
    event["stageTimestamp"] = .string(stageTime.microText)
    for annotation in annotations.sorted(by: { ExactText($0.key) < ExactText($1.key) }) {
      event.set("annotations", annotation.key, to: .string(annotation.value))
    }
    if isTruncated { event.set("annotations", Self.truncated, to: "true") }
    return event
  }

  static let truncated = "audit.k8s.io/truncated"

  /// A line of `--audit-log-format=legacy`.
  var legacyText: String {
    func list(_ user: UserInfo?, or absent: String) -> String {
      guard let groups = user?.groups, !groups.isEmpty else { return absent }
      return groups.map { goQuoted($0) }.joined(separator: ",")
    }
    let fields: [(String, String)] = [
      ("id", id), ("stage", stage.rawValue), ("ip", sourceIPs.first ?? "<unknown>"), ("method", request.verb),
      ("user", request.user.name.isEmpty ? "<none>" : request.user.name),
      ("groups", list(request.user, or: "<none>")), ("as", impersonatedUser?.name ?? "<self>"),
      ("asgroups", list(impersonatedUser, or: "<lookup>")), ("user-agent", userAgent),
      ("namespace", request.namespace.isEmpty ? "<none>" : request.namespace), ("uri", uri),
      ("response", code.map(String.init) ?? "<deferred>"),
    ]
    return "\(received.microText) AUDIT: " + fields.map { "\($0)=\(goQuoted($1))" }.joined(separator: " ")
  }

  /// The body of a create or an update supplies what the path leaves open.
  private func objectReference(_ body: JSONValue?) -> JSONValue {
    let object = request.verb == "patch" ? JSONValue.null : body ?? .null
    let fields: [(String, String)] = [
      ("resource", request.resource),
      ("namespace", request.namespace.isEmpty ? object.namespace : request.namespace),
      ("name", request.name.isEmpty ? object.name : request.name), ("uid", object.uid),
      ("apiGroup", request.group), ("apiVersion", request.version),
      ("resourceVersion", object.resourceVersion),
      ("subresource", request.subresource),
    ]
    var reference: JSONValue = [:]
    for (key, value) in fields where !value.isEmpty { reference[key] = .string(value) }
    return reference
  }

  private func status(_ code: Int, _ response: JSONValue?) -> JSONValue {
    var status: JSONValue = ["metadata": [:]]
    if let response, response.kind == "Status", response.apiVersion == "v1" {
      for key in ["status", "message", "reason", "details"] { status[key] = response[key] }
      if verdict.level == .metadata, mayQuoteBody(response, code) {
        status["message"] = nil
        status.remove("details", "causes")
      }
    }
    status["code"] = .integer(Int64(code))
    return status
  }

  /// The error for a patch that cannot be read quotes all of it, and those for a malformed Secret may quote values.
  private func mayQuoteBody(_ status: JSONValue, _ code: Int) -> Bool {
    let isSecret = request.group.isEmpty && request.resource == "secrets"
    return isSecret && ["create", "update", "patch"].contains(request.verb) && [400, 422, 500].contains(code)
      || status.array(at: "details", "causes").contains { $0.string(at: "field") == "patch" }
  }

  private func trimmed(_ object: JSONValue) -> JSONValue {
    guard verdict.omitsManagedFields else { return object }
    var object = object
    object.remove("metadata", "managedFields")
    if request.verb == "list" || request.verb == "deletecollection" {
      object.updateEach("items") { $0.remove("metadata", "managedFields") }
    }
    if object.kind == "Table" {
      object.updateEach("rows") { $0.remove("object", "metadata", "managedFields") }
    }
    return object
  }
}
