package import ControllerRuntime

/// The controllers of the cloud controller manager. They all use the identity of the process.
package enum CloudControllerSet {
  /// `hasExternalProvider` says that a cloud's own controller manager runs too.
  package static func all(_ provider: some CloudProvider, hasExternalProvider: Bool = false)
    -> [any Reconciler]
  {
    let common: [any Reconciler] = [
      CloudNodeController(provider: provider, hasExternalProvider: hasExternalProvider),
      CloudNodeLifecycleController(provider: provider),
      RouteController(provider: provider),
      PendingServiceController(
        hasProvider: provider.loadBalancers != nil, hasExternalProvider: hasExternalProvider),
    ]
    guard let loadBalancers = provider.loadBalancers else { return common + [NodeAddressCollector()] }
    return common + [ServiceController(provider: loadBalancers)] + loadBalancers.controllers
  }
}
