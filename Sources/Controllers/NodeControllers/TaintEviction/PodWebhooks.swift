internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Tells whether the fail-closed admission webhooks on the creation of pods can respond. If the last pod of such a
/// webhook were evicted, its replacement would be refused, and so would every later pod.
///
/// Selectors and match conditions are ignored, which at worst leaves pods to upstream's times.
enum PodWebhooks {
  /// The controller manager may list the configurations, but the node controller's service account may not.
  static var requests: [APIRequest] {
    ["mutatingwebhookconfigurations", "validatingwebhookconfigurations"].map { (name: String) -> APIRequest in
      var request = APIRequest.list(
        GroupVersionResource(group: "admissionregistration.k8s.io", version: "v1", resource: name))
      request.usesOwnIdentity = true
      return request
    }
  }

  /// Takes the responses to `requests`. Endpoints on the `doubted` nodes do not count.
  static func canRespond(_ responses: [APIResponse], without doubted: Set<String>, in cache: Cache) -> Bool {
    for response in responses {
      guard case .success(let list) = response else { return false }
      let webhooks: [JSONValue] = list.array(at: "items").flatMap { $0.array(at: "webhooks") }
      for webhook in webhooks where isRequired(webhook) {
        if !hasEndpoint(webhook, without: doubted, in: cache) { return false }
      }
    }
    return responses.count == requests.count
  }

  private static func isRequired(_ webhook: JSONValue) -> Bool {
    guard webhook.string(at: "failurePolicy") != "Ignore" else { return false }
    return webhook.array(at: "rules").contains { (rule: JSONValue) -> Bool in
      func has(_ field: String, _ values: Set<String>) -> Bool {
        !values.isDisjoint(with: rule.strings(at: field))
      }
      return has("apiGroups", ["", "*"]) && has("operations", ["CREATE", "*"])
        && has("resources", ["pods", "pods/*", "pods/binding", "*", "*/*"])
    }
  }

  /// A webhook with a URL is taken to run outside the cluster.
  private static func hasEndpoint(_ webhook: JSONValue, without doubted: Set<String>, in cache: Cache) -> Bool
  {
    guard let name = webhook.optionalString(at: "clientConfig", "service", "name") else { return true }
    let slices = cache.list(
      EndpointSlice.self, in: webhook.string(at: "clientConfig", "service", "namespace"))
    for slice in slices where slice.labels["kubernetes.io/service-name"] == name {
      for endpoint in slice.endpoints where endpoint.conditions.ready != false {
        if !doubted.contains(endpoint.nodeName ?? "") { return true }
      }
    }
    return false
  }
}
