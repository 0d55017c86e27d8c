internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// An object as a manifest names it.
struct ObjectReference: Hashable, Sendable, Codable, CustomStringConvertible {
  var apiVersion: String
  var kind: String
  var namespace: String
  var name: String

  init(_ object: JSONValue) {
    (apiVersion, kind, namespace, name) = (object.apiVersion, object.kind, object.namespace, object.name)
  }

  var description: String { "\(kind) \(namespace.isEmpty ? "" : namespace + "/")\(name)" }
  var isService: Bool { kind == "Service" && apiVersion == "v1" }
  var isCRD: Bool { kind == "CustomResourceDefinition" && type.group == "apiextensions.k8s.io" }

  var type: GroupVersionKind {
    let parts = apiVersion.split(separator: "/", maxSplits: 1).map(String.init)
    return GroupVersionKind(group: parts.count == 2 ? parts[0] : "", version: parts.last ?? "", kind: kind)
  }

  /// Lower ones are applied earlier, and pruned later. A webhook would refuse its own server's objects.
  var rank: Int {
    switch kind {
    case "CustomResourceDefinition": 0
    case "Namespace": 1
    case "ServiceAccount", "Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding", "ConfigMap", "Secret":
      2
    case "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration", "APIService": 4
    default: 3
    }
  }

  /// Equal for all spellings of one object: in any version, and with or without a namespace that is implied or has no meaning.
  func identity(in discovery: Discovery) -> [String] { [type.group, kind, namespace(in: discovery), name] }

  /// Nil if no version of the kind is served.
  func path(in discovery: Discovery) -> String? {
    discovery.resource(of: type).map {
      RequestText.path($0.resource, namespace: namespace(in: discovery), name: name)
    }
  }

  private func namespace(in discovery: Discovery) -> String {
    discovery.resource(of: type)?.isNamespaced == false ? "" : namespace.isEmpty ? "default" : namespace
  }
}
