internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness

/// The LoadBalancer addresses that this node has just taken over from a node that still works, as during its drain.
///
/// Only the former holder knows how it has translated the connections that are open. But with the announcement, clients
/// send the rest of those to this node, which would reset them. So for a while it passes each TCP packet of a connection
/// that it does not track on to the former holder, which responds to the client directly. GitHub's GLB Director calls that
/// a second chance. New connections stay here.
struct AddressHandovers: Sendable {
  /// Long enough for a request. A connection that is kept ends with the former holder anyway, and should then get a
  /// reset soon.
  static let duration = Duration.seconds(10)

  private var holders: [ObjectKey: String] = [:]
  private var handovers: [ObjectKey: (former: String, end: Duration)] = [:]

  /// When the next one ends.
  var deadline: Duration? { handovers.values.map(\.end).min() }

  /// That ends a handover, because passing packets on would only delay the reset.
  func hasSilentFormerHolder(among neighbors: NeighborWatch) -> Bool {
    handovers.values.contains { neighbors.isSilent($0.former) }
  }

  mutating func apply(services update: WatchUpdate, on nodeName: String, at uptime: Duration) {
    if case .put(let object) = update, case let service = Service(object), service.addressHolder == nodeName,
      let former = holders[service.key], former != nodeName
    {
      handovers[service.key] = (former, uptime + Self.duration)
    }
    _ = NodeNetworkAgent.apply(update, to: &holders) { (Service($0).key, Service($0).addressHolder) }
  }

  /// Forgets those that have ended.
  mutating func rules(in view: ClusterView, among neighbors: NeighborWatch, at uptime: Duration)
    -> HandoverRules
  {
    handovers = handovers.filter { $0.value.end > uptime && !neighbors.isSilent($0.value.former) }
    var rules = HandoverRules()
    for (service, handover) in handovers {
      for address in (view.services[service] ?? []).map(\.address) {
        guard let hop = view.nodes[handover.former]?.nextHops.first(where: { $0.family == address.family })
        else { continue }
        rules.addresses[hop, default: []].insert(address)
      }
    }
    return rules
  }
}
