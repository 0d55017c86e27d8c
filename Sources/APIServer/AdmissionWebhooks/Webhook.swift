internal import Admission
internal import AdmissionExpressions
internal import KubeObject
internal import WebhookClient

/// One webhook of a configuration, parsed and compiled.
final class Webhook: Sendable {
  let configuration: String
  let name: String
  /// Unique among the webhooks of its phase, even where an old configuration repeats a name.
  let id: String
  let resources: MatchResources
  let conditions: MatchConditions
  let endpoint: Result<WebhookEndpoint, WebhookError>
  /// The first of its `admissionReviewVersions` that this server knows.
  let reviewVersion: AdmissionReview.Version?
  let timeout: Duration
  let failsOpen: Bool
  let supportsDryRun: Bool
  let isReinvokedIfNeeded: Bool
  let heartbeats = HeartbeatCalls()

  init(_ json: JSONValue, index: Int, configuration: String, credentials: WebhookCredentials) {
    self.configuration = configuration
    name = json.string(at: "name")
    id = "\(configuration)/\(index)"
    resources = MatchResources(webhook: json)
    conditions = MatchConditions(json.array(at: "matchConditions"))
    endpoint = Result { () throws(WebhookError) in
      credentials.added(to: try WebhookEndpoint(clientConfig: json.value(at: "clientConfig")))
    }
    reviewVersion = json.strings(at: "admissionReviewVersions").compactMap(AdmissionReview.Version.init).first
    timeout = .seconds(min(max(json.optionalInt64(at: "timeoutSeconds") ?? 10, 1), 30))
    failsOpen = json.string(at: "failurePolicy") == "Ignore"
    supportsDryRun = ["None", "NoneOnDryRun"].contains(json.string(at: "sideEffects"))
    isReinvokedIfNeeded = json.string(at: "reinvocationPolicy") == "IfNeeded"
  }
}
