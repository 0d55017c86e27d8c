internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The resources whose metadata the garbage collector watches, and the kinds that owner references can name.
struct MonitoredResources: Sendable {
  /// Where a reference says that its owner is.
  enum Resolution: Equatable {
    case location(ObjectLocation)
    /// A cluster-scoped object names a namespaced kind, which leaves no place to look for the owner.
    case outOfScope
    case unknownKind
  }

  /// Events are too many, and have no owners.
  private static let ignored = ["", "events.k8s.io"].map { GroupResource(group: $0, resource: "events") }

  private var discovery = Discovery([])
  private var monitored: [GroupResource: DiscoveredResource] = [:]

  /// Sorted.
  var all: [GroupVersionResource] {
    monitored.values.map(\.resource).sorted { ($0.group, $0.resource) < ($1.group, $1.resource) }
  }

  /// Returns the kind of a resource that is watched in this very version.
  func kind(of resource: GroupVersionResource) -> GroupVersionKind? {
    monitored[resource.groupResource].flatMap { $0.resource == resource ? $0.kind : nil }
  }

  /// Returns the watches to end and to begin. A watch keeps its version for as long as that is served.
  mutating func update(to found: Discovery) -> (
    removed: [GroupVersionResource], added: [GroupVersionResource]
  ) {
    discovery = found
    let wanted = found.preferred.filter {
      $0.verbs.isSuperset(of: ["list", "watch", "delete"])
        && !Self.ignored.contains($0.resource.groupResource)
    }
    let served = Set(found.all.map(\.resource))
    let names = Set(wanted.map(\.resource.groupResource))
    // The objects of an extension server exist even while it does not respond.
    let removed = all.filter {
      !(served.contains($0) && names.contains($0.groupResource))
        && !found.stale.contains("\($0.group)/\($0.version)")
    }
    for resource in removed { monitored[resource.groupResource] = nil }
    let added = wanted.filter { monitored[$0.resource.groupResource] == nil }
    for resource in added { monitored[resource.resource.groupResource] = resource }
    return (removed, added.map(\.resource))
  }

  /// - Parameter namespace: That of the dependent, which is empty if it is cluster-scoped.
  func resolve(_ reference: OwnerReference, from namespace: String) -> Resolution {
    let kind = reference.groupVersionKind
    // Kubernetes also resolves a kind in lower case.
    let found =
      discovery.resource(of: kind)
      ?? discovery.preferred.first { $0.kind.group == kind.group && $0.kind.kind.lowercased() == kind.kind }
    guard let found else { return .unknownKind }
    if found.isNamespaced, namespace.isEmpty { return .outOfScope }
    return .location(
      ObjectLocation(
        resource: monitored[found.resource.groupResource]?.resource ?? found.resource,
        key: ObjectKey(namespace: found.isNamespaced ? namespace : "", name: reference.name)))
  }
}

extension OwnerReference {
  var groupVersionKind: GroupVersionKind {
    let parts = apiVersion.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    return GroupVersionKind(
      group: parts.count == 2 ? String(parts[0]) : "", version: String(parts.last ?? ""), kind: kind)
  }
}
