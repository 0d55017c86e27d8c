internal import Catalog
internal import KubeObject
internal import KubeSchema

/// Refuses new `externalIPs`, with which a Service can take the nodes' traffic to any address (CVE-2020-8554,
/// KEP-2200). A Service keeps those that it has, and may drop them.
struct DenyServiceExternalIPs: AdmissionPlugin {
  var resources: [GroupResource]? { [.services] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let object, request.scope.subresource.isEmpty else { return }
    let known = Set((request.old ?? .null).strings(at: "spec", "externalIPs"))
    guard !object.strings(at: "spec", "externalIPs").allSatisfy(known.contains) else { return }
    throw request.forbidden(object, "Use of external IPs is denied by admission control")
  }
}
