package import KubeSchema

/// Those that the client's own parts and the controllers need.
extension GroupVersionResource {
  private static func core(_ resource: String) -> Self { Self(group: "", version: "v1", resource: resource) }

  package static let configMaps = core("configmaps")
  package static let events = core("events")
  package static let namespaces = core("namespaces")
  package static let nodes = core("nodes")
  package static let pods = core("pods")
  package static let secrets = core("secrets")
  package static let serviceAccounts = core("serviceaccounts")
  package static let services = core("services")
  package static let leases = Self(group: "coordination.k8s.io", version: "v1", resource: "leases")
  package static let customResourceDefinitions = Self(
    group: "apiextensions.k8s.io", version: "v1", resource: "customresourcedefinitions")
  package static let apiServices = Self(
    group: "apiregistration.k8s.io", version: "v1", resource: "apiservices")
}
