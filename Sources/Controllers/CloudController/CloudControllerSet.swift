package import ControllerRuntime

/// The controllers of the cloud controller manager. They all use the identity of the process.
package enum CloudControllerSet {
  package static func all(_ provider: some CloudProvider) -> [any Reconciler] {
    let nodes: [any Reconciler] = [
      CloudNodeController(provider: provider), CloudNodeLifecycleController(provider: provider),
      RouteController(provider: provider),
    ]
    guard let loadBalancers = provider.loadBalancers else { return nodes }
    return nodes + [ServiceController(provider: loadBalancers)] + loadBalancers.controllers
  }
}
