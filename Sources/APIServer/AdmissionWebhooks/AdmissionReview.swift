internal import Bytes
internal import KubeObject
internal import WebhookClient

/// The request to a webhook, and the reading of its response.
struct AdmissionReview: Sendable {
  enum Version: String, Sendable {
    case v1, v1beta1
  }

  struct Response: Sendable {
    /// nil if the request is allowed.
    var denial: APIStatus?
    /// The operations of a JSON patch.
    var patch: [JSONValue] = []
    var warnings: [String] = []
    var auditAnnotations: [(key: String, value: String)] = []
  }

  let version: Version
  let uid: String

  private var apiVersion: String { "admission.k8s.io/" + version.rawValue }

  /// Wraps a request that has everything but its UID.
  func body(_ request: JSONValue) -> JSONValue {
    var request = request
    request["uid"] = .string(uid)
    return ["kind": "AdmissionReview", "apiVersion": .string(apiVersion), "request": request]
  }

  func read(_ review: JSONValue, from name: String, phase: WebhookPhase) throws(WebhookError) -> Response {
    guard let json = review["response"], json.object != nil else {
      throw invalid("webhook response was absent")
    }
    // As upstream, v1beta1 is not held to the rules that came with v1.
    if version == .v1 { try check(review, json, phase) }
    var response = Response(
      warnings: json.strings(at: "warnings"),
      auditAnnotations: json.value(at: "auditAnnotations").stringFields)
    guard let isAllowed = (json.optionalValue(at: "allowed") ?? false).bool else {
      throw invalid("response.allowed is not a boolean")
    }
    if !isAllowed {
      response.denial = Self.denial(json.value(at: "status"), by: name)
    } else if phase == .mutating, let patch = json.optionalValue(at: "patch"), patch != "" {
      response.patch = try Self.operations(patch)
      let type = json.string(at: "patchType")
      if version == .v1, !response.patch.isEmpty, type != "JSONPatch" {
        throw WebhookError("unsupported patch type \(goQuoted(type))")
      }
    }
    return response
  }

  private func check(_ review: JSONValue, _ response: JSONValue, _ phase: WebhookPhase) throws(WebhookError) {
    let sentUID = response.string(at: "uid")
    if sentUID != uid {
      throw invalid("expected response.uid=\(goQuoted(uid)), got \(goQuoted(shortened(sentUID)))")
    }
    if review.apiVersion != apiVersion || review.kind != "AdmissionReview" {
      let sent = shortened("\(review.apiVersion), Kind=\(review.kind)")
      throw invalid("expected webhook response of \(apiVersion), Kind=AdmissionReview, got \(sent)")
    }
    let hasPatch = (response.optionalValue(at: "patch") ?? "") != ""
    switch (phase, hasPatch, response.hasValue(at: "patchType")) {
    case (.mutating, true, false): throw invalid("webhook returned response.patch but not response.patchType")
    case (.mutating, false, true): throw invalid("webhook returned response.patchType but not response.patch")
    case (.validating, true, _): throw invalid("validating webhook may not return response.patch")
    case (.validating, _, true): throw invalid("validating webhook may not return response.patchType")
    default: break
    }
  }

  private func invalid(_ problem: String) -> WebhookError {
    WebhookError("received invalid webhook response: \(problem)")
  }

  private static func operations(_ patch: JSONValue) throws(WebhookError) -> [JSONValue] {
    let bytes = patch.string.flatMap { Base64.decode($0.utf8) }
    guard let parsed = bytes.flatMap({ try? JSONValue.parse($0, limits: .request) }),
      let operations = parsed.isNull ? [] : parsed.array, operations.allSatisfy({ $0.object != nil })
    else {
      throw WebhookError(
        "received undecodable patch in webhook response: it must be a JSON array of operations, in base64")
    }
    return operations
  }

  private static func denial(_ sent: JSONValue, by name: String) -> APIStatus {
    var json: JSONValue = sent.object == nil ? [:] : sent
    let code = max(sent["code"]?.int ?? 0, 400)
    json["kind"] = "Status"
    json["code"] = .integer(Int64(code > 599 ? 500 : code))
    var status = APIStatus(json: json) ?? .badRequest("")
    let cause = status.message.isEmpty ? status.reason : status.message
    status.message =
      "admission webhook \(goQuoted(name)) denied the request"
      + (cause.isEmpty ? " without explanation" : ": \(cause)")
    return status
  }
}
