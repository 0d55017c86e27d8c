internal import KubeSchema

/// The kind, name and namespace of an object. They are hashed, because the graph holds them for every object of
/// the cluster.
struct LegacyObjectCoordinates: Sendable {
  /// How a reference that has the object's UID relates to the object.
  enum Match: Sendable {
    case exact
    /// The object is namespaced, and the dependent is not in its namespace. Such a reference is never valid.
    case otherNamespace
    case otherKindOrName
  }

  private let kindAndName: Int
  /// Nil for a cluster-scoped object.
  private let namespace: Int?

  init(kind: GroupKind, namespace: String, name: String) {
    kindAndName = Self.hash(kind, name)
    self.namespace = namespace.isEmpty ? nil : namespace.hashValue
  }

  /// - namespace: that of the dependent, which is empty if it is cluster-scoped.
  func match(_ reference: LegacyOwnerReference, from namespace: String) -> Match {
    if let own = self.namespace, own != namespace.hashValue { return .otherNamespace }
    return kindAndName == Self.hash(reference.kind.groupKind, reference.name) ? .exact : .otherKindOrName
  }

  private static func hash(_ kind: GroupKind, _ name: String) -> Int {
    // Kubernetes resolves a kind in lower case too.
    [kind.group, kind.kind.lowercased(), name].hashValue
  }
}
