internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness

/// Queues the Services whose holder can change when a node's pings do.
///
/// `HolderChoice` looks at pings only if the present holder is not among the preferred nodes. Such a holder keeps its
/// address only if it has a drawback, is out of contact, or has none of the preferred endpoints under the policy Local.
enum PingDependents {
  private static let all = "all"
  private static let servicesByHolder = CacheIndex<Service>("load-balancer-holder") {
    $0.addressHolder.map { [$0] } ?? []
  }
  private static let localServices = CacheIndex<Service>("load-balancer-local") {
    $0.addressHolder != nil && $0.spec.externalTrafficPolicy == "Local" ? [all] : []
  }
  private static let doubtfulNodes = CacheIndex<Node>("load-balancer-doubtful") {
    $0.isUnreachable || !HolderChoice.drawbacks(of: $0).isEmpty ? [all] : []
  }

  static func register(_ watches: inout Watches) {
    watches.index(servicesByHolder)
    watches.index(localServices)
    watches.index(doubtfulNodes)
    watches.watch(Node.self) { old, new, cache in
      guard old.map(pingState) != new.map(pingState) else { return [] }
      return cache.keys(localServices, all)
        + cache.keys(doubtfulNodes, all).flatMap { cache.keys(servicesByHolder, $0.name) }
    }
  }

  private static func pingState(of node: Node) -> [String?] {
    [node.silence?.rawValue, node.annotations[NeighborReport.annotation]]
  }
}
