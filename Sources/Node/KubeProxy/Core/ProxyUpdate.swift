internal import KubeObject

/// One step from what is in force to what should be. The next one follows only after its outcome is reported.
struct ProxyUpdate: Equatable, Sendable {
  /// If there is one, everything is replaced, and `changes` has all routes.
  var layout: NetworkLayout?
  var changes: [RouteChange]
  /// To be deleted after the changes are in force.
  var staleFlows = StaleFlows()
  /// To be reset after the changes are in force: those to failed API servers, and those to lost nodes.
  var lostConnections: LostConnections?
  var lostServers: LostConnections?
  /// The ranges of nodes that were lost and respond again.
  var returnedRanges: [CIDR] = []
  /// The Service of each health check node port, or nil if they are the same as before.
  var healthCheckPorts: [UInt16: ObjectKey]?
  /// Nothing is changed. The outcome only says whether a replacement with these routes would be accepted.
  var isTrial = false
  /// Whether the machine's sockets are to be listed often from now on. Until the first update they are.
  var followsListeners = false
}

/// What a load balancer is told about a Service with the external traffic policy `Local`.
struct HealthCheck: Equatable, Sendable {
  var port: UInt16
  /// Terminating endpoints do not count, so that the load balancer moves on while they still serve.
  var localEndpoints: Int

  init?(_ service: ServiceInfo, slices: [SliceInfo]) {
    guard let port = service.healthCheckPort else { return nil }
    self.port = port
    let local = slices.flatMap(\.members).filter { $0.state == .ready && $0.location == .thisNode }
    // A dual-stack pod has an endpoint in each family.
    localEndpoints =
      service.clusterIPs.map { ip in Set(local.map(\.address).filter { $0.family == ip.family }).count }.max()
      ?? 0
  }
}
