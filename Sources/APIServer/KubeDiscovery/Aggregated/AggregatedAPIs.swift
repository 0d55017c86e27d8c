internal import Catalog
package import KubeObject
internal import KubeSchema

/// What APIServices change in discovery and OpenAPI. It is immutable, so its identity can key a cache.
package final class AggregatedAPIs: Sendable {
  /// What is known of a group version that another server serves.
  package struct Remote: Sendable, Equatable {
    /// The entries of its APIResourceList, or nil while they cannot be read.
    package var resources: [JSONValue]?
    package var openAPIV2: OpenAPIFragment?
    /// The hash in the address of its OpenAPI v3 document, if it has one.
    package var openAPIV3Hash: String?

    package init() {}
  }

  package struct Entry: Sendable, Equatable {
    let group: String
    let version: String
    let priority: APIPriority
    /// Nil for a local APIService, which only sets the priority.
    let remote: Remote?

    package init(group: String, version: String, priority: APIPriority, remote: Remote?) {
      self.group = group
      self.version = version
      self.priority = priority
      self.remote = remote
    }

    var apiVersion: String { group + "/" + version }
  }

  struct Group {
    let name: String
    /// The preferred one is first. There is at least one.
    let versions: [Version]
  }

  struct Version {
    enum Source {
      case local(ServedCatalog.Version)
      case remote(Remote)
    }

    let name: String
    let priority: APIPriority
    let source: Source
  }

  package static let empty = AggregatedAPIs([])

  package let entries: [Entry]

  package init(_ entries: [Entry]) { self.entries = entries }

  /// The paths that discovery has for remote group versions.
  package var paths: [String] {
    entries.filter { $0.remote != nil }.flatMap { ["/apis/" + $0.group, "/apis/" + $0.apiVersion] }
  }

  func isRemote(_ version: ServedCatalog.Version) -> Bool {
    entries.contains { $0.remote != nil && $0.group == version.group && $0.version == version.version }
  }

  /// Returns the local and the remote groups by priority. A remote version replaces a local one of its name.
  func groups(with catalog: ServedCatalog) -> [Group] {
    var versions: [String: [Version]] = [:]
    for local in catalog.groups.flatMap(\.versions) where !isRemote(local) {
      let priority =
        entries.first { $0.group == local.group && $0.version == local.version }?.priority
        ?? .standard(group: local.group, version: local.version)
      versions[local.group, default: []].append(
        Version(name: local.version, priority: priority, source: .local(local)))
    }
    for entry in entries {
      guard let remote = entry.remote else { continue }
      versions[entry.group, default: []].append(
        Version(name: entry.version, priority: entry.priority, source: .remote(remote)))
    }
    let ranked: [(rank: Int, group: Group)] = versions.map { name, versions in
      let sorted = versions.sorted {
        ($0.priority.version, VersionPriority($0.name)) > ($1.priority.version, VersionPriority($1.name))
      }
      return (versions.map(\.priority.group).max() ?? 0, Group(name: name, versions: sorted))
    }
    return ranked.sorted { ($1.rank, $0.group.name) < ($0.rank, $1.group.name) }.map(\.group)
  }
}
