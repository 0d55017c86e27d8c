internal import KubeObject
internal import NFTables

/// Tells which flows must be forgotten. UDP has no end of a connection, so a client that keeps its port would
/// keep the endpoint that its first datagram got, or the lack of one, for as long as it sends.
///
/// A TCP flow is stale only while its endpoint has never answered. The kernel keeps such an attempt for two
/// minutes, and would send a new connection from the same port to the dead endpoint again.
struct StaleFlows: Equatable, Sendable {
  /// The endpoints that each frontend's flows may have, or nil if the frontend is gone.
  private var allowed: [Frontend: Set<Destination>?] = [:]

  var isEmpty: Bool { allowed.isEmpty }

  /// The families in which flows of this protocol may be stale.
  func families(of transport: TransportProtocol) -> [IPAddress.Family] {
    [.v4, .v6].filter { family in
      allowed.keys.contains { $0.transport == transport && $0.address.family == family }
    }
  }

  mutating func note(_ change: RouteChange) {
    let transport = change.frontend.transport
    let isNoted = allowed.index(forKey: change.frontend) != nil
    guard isNoted || transport == .udp || (transport == .tcp && change.old != nil) else { return }
    let serving = change.new.map { Set($0.servingEndpoints) }
    // Looking through the kernel's flows is costly, and an added endpoint makes none of them stale.
    if let old = change.old, serving?.isSuperset(of: old.servingEndpoints) == true, !isNoted {
      return
    }
    allowed.updateValue(serving, forKey: change.frontend)
  }

  /// `target` is where the client sends, and `actual` is where its packets go.
  func contains(
    _ transport: TransportProtocol, target: Destination, actual: Destination, nodeAddresses: Set<IPAddress>
  ) -> Bool {
    let frontend = Frontend(address: target.address, transport: transport, port: target.port)
    let nodePort = nodeAddresses.contains(target.address) ? allowed[frontend.asNodePort] : nil
    guard let entry = allowed[frontend] ?? nodePort else { return false }
    guard let endpoints = entry else { return actual != target }
    return !endpoints.contains(actual)
  }
}
