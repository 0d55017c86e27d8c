internal import KubeObject

/// Chooses the endpoint for a new connection that is forwarded in user space.
struct EndpointPicker: Sendable {
  enum Choice: Equatable {
    /// To be tried in this order.
    case endpoints([Destination])
    case refuse
    case drop
  }

  private struct Session: Hashable {
    var servicePort: String
    var client: IPAddress
  }

  private static let maxAttempts = 3
  private static let maxSessions = 65_535

  private var sessions: [Session: (endpoint: Destination, expiry: Duration)] = [:]
  private var nextSweep = Duration.zero

  /// `isInside` tells whether the client is a pod or the node. Equal values of `turn` give the same endpoint.
  func choose(
    _ route: Route, client: IPAddress, isInside: Bool, turn: Int, at now: Duration
  ) -> Choice {
    guard route.sourceRanges.isEmpty || route.sourceRanges.contains(where: { $0.contains(client) }) else {
      return .drop
    }
    var endpoints = route.endpoints
    if isInside, case .externalLocal(let inside) = route.kind { endpoints = inside }
    guard !endpoints.isEmpty else { return route.hasEndpointsAnywhere ? .drop : .refuse }
    var first = turn % endpoints.count
    if let affinity = route.affinity,
      let session = sessions[Session(servicePort: affinity.servicePort, client: client)], session.expiry > now
    {
      first = endpoints.firstIndex(of: session.endpoint) ?? first
    }
    let attempts = 0..<min(Self.maxAttempts, endpoints.count)
    return .endpoints(attempts.map { endpoints[(first + $0) % endpoints.count] })
  }

  /// Binds the client to the endpoint, if the route has session affinity.
  mutating func bind(_ client: IPAddress, to endpoint: Destination, of route: Route, at now: Duration) {
    guard let affinity = route.affinity else { return }
    if now >= nextSweep {
      sessions = sessions.filter { $0.value.expiry > now }
      nextSweep = now + .seconds(60)
    }
    let session = Session(servicePort: affinity.servicePort, client: client)
    guard sessions.count < Self.maxSessions || sessions[session] != nil else { return }
    sessions[session] = (endpoint, now + .seconds(affinity.timeoutSeconds))
  }
}
