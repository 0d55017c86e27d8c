internal import KubeTypes

/// How the endpoints of a Service get the hints with which proxies keep traffic close to its source.
enum Hinting: Sendable {
  case none
  /// Each endpoint serves its own zone (KEP-4444).
  case sameZone
  /// Each endpoint serves its own node, and its own zone (KEP-3015).
  case sameNode
  /// Zones get endpoints in proportion to their CPUs (KEP-2433). `ZoneAllocation` decides for all endpoints at once.
  case proportional

  /// The annotation takes precedence over `spec.trafficDistribution`.
  init(_ service: Service) {
    let annotations = service.annotations
    let mode =
      annotations[NetworkAnnotation.deprecatedTopologyHints] ?? annotations[NetworkAnnotation.topologyMode]
    switch (mode, service.spec.trafficDistribution) {
    case ("Auto", _), ("auto", _): self = .proportional
    case (_, "PreferClose"), (_, "PreferSameZone"): self = .sameZone
    case (_, "PreferSameNode"): self = .sameNode
    default: self = .none
    }
  }

  /// Returns the hints that follow from the endpoint alone.
  func hints(for endpoint: SliceEndpoint) -> SliceEndpoint.Hints {
    guard endpoint.isReady == true, self == .sameZone || self == .sameNode else {
      return SliceEndpoint.Hints()
    }
    let node = self == .sameNode ? endpoint.nodeName : nil
    return SliceEndpoint.Hints(zones: endpoint.zone.map { [$0] } ?? [], nodes: node.map { [$0] } ?? [])
  }
}
