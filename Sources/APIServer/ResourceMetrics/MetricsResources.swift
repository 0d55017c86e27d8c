package import Catalog
internal import KubeSchema

/// The resources of `metrics.k8s.io`, whose two versions have the same fields.
///
/// They can only be read and not watched, so the garbage collector, quota and the namespace controller ignore them.
package enum MetricsResources {
  package static let group = "metrics.k8s.io"

  package static var all: [ServedResource] {
    ["v1", "v1beta1"].flatMap { version in
      [
        resource("nodes", "NodeMetrics", version: version, isNamespaced: false),
        resource("pods", "PodMetrics", version: version, isNamespaced: true),
      ]
    }
  }

  private static func resource(_ name: String, _ kind: String, version: String, isNamespaced: Bool)
    -> ServedResource
  {
    // The tables know only the metadata of these kinds.
    guard let type = Schema.shared.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata")
    else {
      preconditionFailure("the schema has PartialObjectMetadata")
    }
    let fullKind = GroupVersionKind(group: group, version: version, kind: kind)
    return ServedResource(
      name: GroupVersionResource(group: group, version: version, resource: name), kind: fullKind,
      listKind: kind + "List", singular: "", shortNames: [], categories: [], isNamespaced: isNamespaced,
      verbs: ["get", "list"], subresources: [], storagePrefix: "", storedAs: fullKind, shape: .builtIn(type))
  }
}
