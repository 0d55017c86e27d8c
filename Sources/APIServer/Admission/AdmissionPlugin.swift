internal import Catalog
package import KubeAccess
package import KubeObject
package import KubeSchema

/// One rule of admission, with the name and the meaning that it has in kube-apiserver.
package protocol AdmissionPlugin: Sendable {
  /// What it looks at; nil: everything. Others cost it nothing.
  var resources: [GroupResource]? { get }
  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus)
  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus)
}

extension AdmissionPlugin {
  package func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {}
  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {}
}

extension AdmissionRequest {
  /// Whether it is the creation of an object itself, not of something under it.
  package var isCreation: Bool { operation == .create && scope.subresource.isEmpty }

  package func forbidden(_ object: JSONValue?, _ why: String) -> APIStatus {
    .forbidden(scope.resource, shownName(object), why)
  }

  /// The name that the client knows. One that the server has just made up would say nothing to anybody.
  private func shownName(_ object: JSONValue?) -> String {
    let name = scope.name.isEmpty ? object?.name ?? "" : scope.name
    let prefix = object?.string(at: "metadata", "generateName") ?? ""
    let isMadeUp = name.isEmpty || (name.hasPrefix(prefix) && name.utf8.count == prefix.utf8.count + 5)
    if operation == .create, !prefix.isEmpty, isMadeUp { return prefix }
    return name.isEmpty ? "Unknown" : name
  }

  /// As an authorizer is asked about this request.
  package var attributes: RequestAttributes {
    let verb =
      switch operation {
      case .create: "create"
      case .update: "update"
      case .delete: "delete"
      case .connect: "connect"
      }
    return RequestAttributes(
      user: user, verb: verb, group: scope.served.name.group, version: scope.served.name.version,
      resource: scope.served.name.resource, subresource: scope.subresource, namespace: scope.namespace,
      name: scope.name)
  }
}

extension GroupResource {
  static let pods = core("pods")
  static let nodes = core("nodes")
  static let namespaces = core("namespaces")
  static let serviceAccounts = core("serviceaccounts")
  static let services = core("services")
  static let endpoints = core("endpoints")
  static let quotas = core("resourcequotas")
  static let claims = core("persistentvolumeclaims")
  static let signingRequests = GroupResource(
    group: "certificates.k8s.io", resource: "certificatesigningrequests")
  static let podCertificates = GroupResource(group: "certificates.k8s.io", resource: "podcertificaterequests")
  static let resourceClaims = GroupResource(group: "resource.k8s.io", resource: "resourceclaims")

  static func core(_ resource: String) -> GroupResource { GroupResource(group: "", resource: resource) }
}
