package import KubeDiscovery
package import KubeSchema
internal import Synchronization

/// All that is served now. A change of the custom resources puts a new state in the place of the old;
/// requests under way keep theirs.
package final class EndpointTable: Sendable {
  package struct State: Sendable {
    package let catalog: ServedCatalog
    fileprivate let endpoints: [GroupVersionResource: ResourceEndpoint]

    package subscript(_ name: GroupVersionResource) -> ResourceEndpoint? { endpoints[name] }

    /// In whichever version it is preferred in.
    package func endpoint(_ name: GroupResource) -> ResourceEndpoint? {
      guard let group = catalog.group(name.group) else { return nil }
      for version in group.versions {
        let full = GroupVersionResource(group: name.group, version: version.version, resource: name.resource)
        if let endpoint = endpoints[full] { return endpoint }
      }
      return nil
    }

    package init(catalog: ServedCatalog, endpoints: [ResourceEndpoint]) {
      self.catalog = catalog
      self.endpoints = Dictionary(endpoints.map { ($0.served.name, $0) }) { first, _ in first }
    }
  }

  /// Invariant: catalog and endpoints are of one state.
  private let state: Mutex<State>

  package init(_ state: State) { self.state = Mutex(state) }

  package var current: State { state.withLock { $0 } }

  package func replace(_ new: State) { state.withLock { $0 = new } }
}
