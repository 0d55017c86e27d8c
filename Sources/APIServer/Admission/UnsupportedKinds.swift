internal import Catalog
internal import KubeObject
internal import KubeSchema

/// Refuses objects that ask for what this server doesn't do yet. Who writes a policy relies on it: to keep it
/// and do nothing would be worse than to say no.
struct UnsupportedKinds: AdmissionPlugin {
  private static let group = "admissionregistration.k8s.io"
  private static let features = [
    "validatingwebhookconfigurations": "admission webhooks",
    "mutatingwebhookconfigurations": "admission webhooks",
    "validatingadmissionpolicies": "admission policies",
    "validatingadmissionpolicybindings": "admission policies",
    "mutatingadmissionpolicies": "admission policies",
    "mutatingadmissionpolicybindings": "admission policies",
  ]

  var resources: [GroupResource]? {
    Self.features.keys.map { GroupResource(group: Self.group, resource: $0) }
  }

  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, let feature = Self.features[request.scope.resource.resource] else { return }
    throw request.forbidden(object, "\(feature) are not supported yet; this object would have no effect")
  }
}
