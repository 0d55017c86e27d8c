package import KubeSchema
internal import Primitives

/// All that is served, by group and version, each in the order in which clients prefer it. A value: a change
/// of the custom resources makes a new one.
package struct ServedCatalog: Sendable {
  package struct Version: Sendable {
    package let group: String
    package let version: String
    /// By name.
    package fileprivate(set) var resources: [ServedResource]

    package var apiVersion: String { group.isEmpty ? version : group + "/" + version }

    /// Whether what is said of the two is the same. Definitions that changed have made their versions anew.
    package func isLike(_ other: Version) -> Bool {
      resources.count == other.resources.count
        && zip(resources, other.resources).allSatisfy {
          $0.name == $1.name && $0.custom === $1.custom && $0.verbs == $1.verbs
        }
    }
  }

  package struct Group: Sendable {
    package let name: String
    /// The preferred one first; never empty.
    package fileprivate(set) var versions: [Version]
  }

  /// By which two catalogs are told apart without looking through them.
  package final class Identity: Sendable {}

  /// The core group, whose name is empty, first.
  package private(set) var groups: [Group] = []
  package private(set) var identity = Identity()
  private var byName: [GroupVersionResource: ServedResource] = [:]
  private var byKind: [GroupVersionKind: ServedResource] = [:]

  /// Where two claim a name, the built-in one has it.
  package init(builtIn: [ServedResource], custom: [ServedResource]) {
    for resource in builtIn + custom { insert(resource) }
  }

  /// Does nothing if the name is taken.
  package mutating func insert(_ resource: ServedResource) {
    let name = resource.name
    guard byName[name] == nil else { return }
    identity = Identity()
    byName[name] = resource
    // A kind that two resources share belongs to the one that keeps objects.
    if byKind[resource.kind] == nil || resource.isStored { byKind[resource.kind] = resource }
    let (group, version, index) = makePosition(for: name)
    groups[group].versions[version].resources.insert(resource, at: index)
  }

  package mutating func remove(_ name: GroupVersionResource) {
    guard let removed = byName.removeValue(forKey: name) else { return }
    identity = Identity()
    let (group, version, index) = makePosition(for: name)
    groups[group].versions[version].resources.remove(at: index)
    let rest = groups[group].versions[version].resources
    if byKind[removed.kind] === removed { byKind[removed.kind] = rest.last { $0.kind == removed.kind } }
    if rest.isEmpty { groups[group].versions.remove(at: version) }
    if groups[group].versions.isEmpty { groups.remove(at: group) }
  }

  /// Returns where the resource is or belongs, after adding its group and its version if they are missing.
  private mutating func makePosition(for name: GroupVersionResource) -> (group: Int, version: Int, index: Int)
  {
    let (rank, priority) = (Self.rank(name.group), VersionPriority(name.version))
    let group = groups.partitioningIndex { Self.rank($0.name) >= rank }
    if group == groups.count || groups[group].name != name.group {
      groups.insert(Group(name: name.group, versions: []), at: group)
    }
    let known = groups[group].versions.firstIndex { $0.version == name.version }
    let version = known ?? groups[group].versions.partitioningIndex { VersionPriority($0.version) < priority }
    if known == nil {
      groups[group].versions.insert(
        Version(group: name.group, version: name.version, resources: []), at: version)
    }
    let index = groups[group].versions[version].resources.partitioningIndex {
      !$0.name.resource.utf8.lexicographicallyPrecedes(name.resource.utf8)
    }
    return (group, version, index)
  }

  /// Those of a table that a cluster serves unless told otherwise: in their finished versions, or in betas
  /// where there is no finished one. What is only an alpha yet is left out.
  package static func usual(_ all: [ResourceInfo]) -> [ResourceInfo] {
    var finished: Set<GroupResource> = []
    for info in all where VersionPriority(info.version).isFinished {
      finished.insert(GroupResource(group: info.group, resource: info.resource))
    }
    return all.filter { info in
      let version = VersionPriority(info.version)
      if version.isFinished { return true }
      return version.isBeta && !finished.contains(GroupResource(group: info.group, resource: info.resource))
    }
  }

  package func resource(_ name: GroupVersionResource) -> ServedResource? { byName[name] }

  package func resource(of kind: GroupVersionKind) -> ServedResource? { byKind[kind] }

  package func group(_ name: String) -> Group? { groups.first { $0.name == name } }

  package func version(_ group: String, _ version: String) -> Version? {
    self.group(group)?.versions.first { $0.version == version }
  }

  /// All resources, each in its preferred version alone.
  package var preferred: [ServedResource] {
    groups.flatMap { group in
      var seen: Set<String> = []
      return group.versions.flatMap { $0.resources.filter { seen.insert($0.name.resource).inserted } }
    }
  }

  /// kubectl takes the first group that knows a short name or a kind, so the order is upstream's; groups that
  /// it does not know come behind by name.
  private static func rank(_ group: String) -> (Int, String) {
    (order.firstIndex(of: group) ?? order.count, group)
  }

  private static let order = [
    "", "apiregistration.k8s.io", "apps", "events.k8s.io", "authentication.k8s.io", "authorization.k8s.io",
    "autoscaling", "batch", "certificates.k8s.io", "networking.k8s.io", "policy", "rbac.authorization.k8s.io",
    "storage.k8s.io", "admissionregistration.k8s.io", "apiextensions.k8s.io", "scheduling.k8s.io",
    "coordination.k8s.io", "node.k8s.io", "discovery.k8s.io", "flowcontrol.apiserver.k8s.io",
    "internal.apiserver.k8s.io", "resource.k8s.io", "storagemigration.k8s.io",
  ]
}
