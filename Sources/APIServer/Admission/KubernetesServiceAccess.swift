internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Keeps the Service `default/kubernetes` and its endpoints from those who may only edit the namespace `default`.
///
/// All pods reach the API through it, and a selector or one more EndpointSlice would send them elsewhere. So a write
/// needs the same right in all namespaces, which administrators and controllers have.
struct KubernetesServiceAccess: AdmissionPlugin {
  static let namespace = "default"
  static let name = "kubernetes"
  private static let slices = GroupResource(group: "discovery.k8s.io", resource: "endpointslices")

  let authorizer: any Authorizer

  var resources: [GroupResource]? { [.services, .endpoints, Self.slices] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.namespace == Self.namespace, !request.isServersOwn,
      [object, request.old].contains(where: { Self.isProtected($0 ?? .null, request.scope.resource) })
    else { return }
    var question = request.attributes
    question.namespace = ""
    if request.isPatch, request.operation == .update { question.verb = "patch" }
    if await authorizer.allows(question) { return }
    throw request.forbidden(
      object ?? request.old,
      "all pods reach the API through the Service default/kubernetes, so this needs the right to "
        + "\(question.verb) \(request.scope.resource.resource) in all namespaces")
  }

  private static func isProtected(_ object: JSONValue, _ resource: GroupResource) -> Bool {
    object.name == name || (resource == slices && object.labels["kubernetes.io/service-name"]?.string == name)
  }
}
