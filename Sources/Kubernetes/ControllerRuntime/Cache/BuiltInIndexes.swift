internal import KubeSchema
internal import KubeTypes

/// The indexes that the cache keeps without being asked.
enum BuiltInIndexes {
  /// By the UID of the controller, or by `orphans(in:)`.
  static let controller = "cache.controller"
  static let node = "cache.node"
  /// By `label(_:_:in:)`.
  static let label = "cache.label"

  static func orphans(in namespace: String) -> String { "/" + namespace }

  static func label(_ key: String, _ value: String, in namespace: String) -> String {
    "\(namespace) \(key)=\(value)"
  }

  static func definitions(for resource: GroupVersionResource) -> [IndexDefinition] {
    let byController = IndexDefinition(
      resource: resource, name: controller,
      values: { packed in
        let object = Unstructured(packed)
        return [object.controller?.uid ?? orphans(in: object.namespace)]
      })
    guard resource == Pod.resource else { return [byController] }
    let byNode = CacheIndex<Pod>(node) { [$0.spec.nodeName] }
    var byLabel = CacheIndex<Pod>(label) { pod in
      let namespace = pod.namespace
      return pod.labels.map { label($0.key, $0.value, in: namespace) }
    }.definition
    byLabel.isUnchanged = { Pod($0).labels == Pod($1).labels }
    return [byController, byNode.definition, byLabel]
  }
}
