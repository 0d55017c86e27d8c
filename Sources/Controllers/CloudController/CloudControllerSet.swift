package import ControllerRuntime

/// The controllers of the cloud controller manager. They all use the identity of the process.
package enum CloudControllerSet {
  package static func all(_ provider: some CloudProvider) -> [any Reconciler] {
    let common: [any Reconciler] = [
      CloudNodeController(provider: provider), CloudNodeLifecycleController(provider: provider),
      RouteController(provider: provider),
      PendingServiceController(hasProvider: provider.loadBalancers != nil),
    ]
    guard let loadBalancers = provider.loadBalancers else { return common + [NodeAddressCollector()] }
    return common + [ServiceController(provider: loadBalancers)] + loadBalancers.controllers
  }
}
