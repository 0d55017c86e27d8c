internal import Catalog
internal import ConversionWebhooks
internal import CustomResources
internal import KubeSchema
internal import WebhookClient

extension ServedResource {
  /// A version of a custom resource.
  convenience init(_ crd: CRD, _ version: CustomVersion, _ webhooks: WebhookClients) {
    let kind = version.kind
    var verbs = ["delete", "deletecollection", "get", "list", "watch"]
    // Only what discovery says; objects of a CRD that goes can still be changed, so that they can go.
    if !crd.isTerminating { verbs += ["create", "patch", "update"] }
    var subresources: [Subresource] = []
    let ownVerbs = ["get", "patch", "update"]
    if version.hasStatus { subresources.append(.init(name: "status", kind: kind, verbs: ownVerbs)) }
    if version.scale != nil {
      let scale = GroupVersionKind(group: "autoscaling", version: "v1", kind: "Scale")
      subresources.append(.init(name: "scale", kind: scale, verbs: ownVerbs))
    }
    self.init(
      name: GroupVersionResource(group: crd.group, version: kind.version, resource: crd.plural),
      kind: kind, listKind: crd.listKind, singular: crd.singular,
      shortNames: crd.shortNames,
      categories: crd.categories, isNamespaced: crd.isNamespaced, verbs: verbs,
      subresources: subresources, storagePrefix: "/registry/\(crd.group)/\(crd.plural)",
      storedAs: GroupVersionKind(
        group: crd.group, version: crd.storageVersion, kind: crd.kind),
      shape: .custom(version), converter: WebhookConverter(version, webhooks))
  }

  /// What upstream says to who uses a version that will go.
  var deprecationWarning: String? {
    if let custom { return custom.deprecationWarning }
    switch kind.kind {
    case "Endpoints": return "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"
    case "ComponentStatus": return "v1 ComponentStatus is deprecated in v1.19+"
    default: return nil
    }
  }
}
