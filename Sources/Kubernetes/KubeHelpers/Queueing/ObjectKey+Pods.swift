package import KubeObject

/// Keys that let a reconciler of another kind queue pods too. No object's name has a slash.
extension ObjectKey {
  private static let podPrefix = "pods/"

  package init(pod key: ObjectKey) { self.init(namespace: key.namespace, name: Self.podPrefix + key.name) }

  /// The pod's own key, if this one was made by `init(pod:)`.
  package var podKey: ObjectKey? {
    guard name.hasPrefix(Self.podPrefix) else { return nil }
    return ObjectKey(namespace: namespace, name: String(name.dropFirst(Self.podPrefix.count)))
  }
}
