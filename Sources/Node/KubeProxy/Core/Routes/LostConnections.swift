internal import KubeObject

/// The connections and UDP flows through Services that are to end, because their servers are gone and others can serve.
struct LostConnections: Equatable, Sendable {
  var frontends: Set<Frontend>
  /// Frontends that keep their connections. Any other that is not in `frontends` may be a node port.
  var spared: Set<Frontend> = []
  var endpoints: Set<Destination> = []
  /// All servers in these ranges are gone too.
  var ranges: [CIDR] = []

  func contains(_ server: Destination, through frontend: Frontend) -> Bool {
    (frontends.contains(frontend) || (frontends.contains(frontend.asNodePort) && !spared.contains(frontend)))
      && (endpoints.contains(server) || ranges.contains { $0.contains(server.address) })
  }
}
