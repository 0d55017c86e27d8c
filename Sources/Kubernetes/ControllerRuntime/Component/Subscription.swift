package import KubeObject
package import KubeSchema
package import KubeTypes

/// Chosen by the component, and never reused.
package struct SubscriptionID: Hashable, Comparable, Sendable {
  package var rawValue: Int

  package init(_ rawValue: Int) { self.rawValue = rawValue }

  package static func < (one: Self, other: Self) -> Bool { one.rawValue < other.rawValue }
}

/// Objects that a host lists and then watches, resuming and relisting as needed. They have no managed fields.
package struct Subscription: Hashable, Sendable {
  package var resource: GroupVersionResource
  /// Empty for all namespaces.
  package var namespace: String
  package var labelSelector: String
  package var fieldSelector: String
  /// The objects need only have `metadata`.
  package var onlyMetadata: Bool
  /// Labels and annotations may be left out, and so may updates that change neither owners, finalizers nor
  /// deletion.
  package var onlyOwnership = false
  /// Pods need only have their names, labels, node, ports and addresses.
  package var onlyAddresses = false
  /// Only the nodes from the first to the last of these names are needed, or the pods on them. A shorter name
  /// comes first. Other objects may be delivered too, and may then be out of date.
  package var nodeRange: [String] = []

  package init(
    _ resource: GroupVersionResource, namespace: String = "", labelSelector: String = "",
    fieldSelector: String = "", onlyMetadata: Bool = false
  ) {
    self.resource = resource
    self.namespace = namespace
    self.labelSelector = labelSelector
    self.fieldSelector = fieldSelector
    self.onlyMetadata = onlyMetadata
  }

  /// Whether every object of the resource is delivered.
  package var selectsAll: Bool { namespace.isEmpty && labelSelector.isEmpty && fieldSelector.isEmpty }
}

package enum WatchUpdate: Sendable {
  /// All objects, at the start and after each relist. Objects that are not among them are gone. The watch is
  /// connected.
  case replace([PackedObject], resourceVersion: String)
  /// An object was added or modified.
  case put(PackedObject)
  /// An object was deleted, or left the selection. This is its last state, with the version of the deletion.
  case remove(PackedObject)
  /// All changes up to this resource version have been delivered.
  case bookmark(resourceVersion: String)
  /// The answer to one `ComponentOutput.synchronize`.
  case synchronized
  /// The watch broke or could not be started. The host keeps trying.
  case disconnected(APIStatus)
  /// The watch resumed where it broke.
  case connected
}
