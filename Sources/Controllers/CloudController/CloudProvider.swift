package import ControllerRuntime
package import KubeTypes

/// What the cloud controllers need to know about the machines and the network under a cluster.
///
/// A provider decides without I/O, like the controllers. It reads the cache, and adds its own requests to their plans.
package protocol CloudProvider: Sendable {
  /// Returns nil while the provider does not know the node's machine.
  func machine(of node: Node) -> Machine?

  /// Is asked only about nodes that are not ready.
  func powerState(of node: Node) -> PowerState

  /// Makes the node's pod ranges reachable. A request for the Node must be the only one of the plan.
  func ensureRoutes(to node: Node, in plan: inout Plan) -> RouteState

  /// Nil if Services are left to somebody else.
  var loadBalancers: (any LoadBalancerProvider)? { get }
}

package protocol LoadBalancerProvider: Sendable {
  /// Names what else the provider reads, and the Services that its changes queue.
  func register(_ watches: inout Watches)

  /// Returns nil while the plan's requests come first, and the Service must stay as it is.
  func ensureLoadBalancer(of service: Service, in context: ReconcileContext, plan: inout Plan)
    -> LoadBalancerState?

  /// Returns the status without the provider's entries, or nil until the Service is no longer needed to clean up.
  func removeLoadBalancer(of service: Service, in context: ReconcileContext, plan: inout Plan)
    -> ServiceStatus?

  /// Controllers for the provider's own objects.
  var controllers: [any Reconciler] { get }
}

package struct Machine: Sendable {
  package var providerID: String
  package var addresses: [NodeAddress]
}

package enum PowerState: Sendable {
  /// Also if it is not known.
  case running
  case shutDown
  case removed
}

package enum RouteState: Sendable {
  /// Something else, such as another network plugin, connects the node.
  case unmanaged
  /// The plan has a request after which the node is looked at again.
  case changing
  case missing(reason: String)
  case established
}

package struct LoadBalancerState: Sendable {
  package var status: ServiceStatus
  /// Why the load balancer is incomplete.
  package var problem: String?
}
