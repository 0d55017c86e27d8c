package import ControllerRuntime
package import KubeObject

/// What upstream's flags set for the network controllers.
package struct NetworkControllerSettings: Sendable {
  /// The API allows no more endpoints in a slice than this range.
  package static let sliceCapacities = 1...1000

  /// `--max-endpoints-per-slice`.
  package var maxEndpointsPerSlice = 100
  /// `--mirroring-max-endpoints-per-subset`.
  package var mirroringMaxEndpointsPerSubset = 1000
  /// `--cluster-dns`. Without it, nothing keeps the Service kube-system/kube-dns.
  package var clusterDNS: IPAddress?

  package init() {}
}

/// The controllers that tell proxies where the pods of a Service are, and that protect the ranges of its addresses.
package enum NetworkControllerSet {
  /// Those that an API server runs itself while no controller manager is active.
  package static var builtIn: [any Reconciler] { [ServiceCIDRController()] }

  package static func all(_ settings: NetworkControllerSettings = NetworkControllerSettings())
    -> [any Reconciler]
  {
    let capacities = NetworkControllerSettings.sliceCapacities
    func limited(_ count: Int) -> Int { min(max(count, capacities.lowerBound), capacities.upperBound) }
    return [
      EndpointsController(),
      EndpointSliceController(maxEndpointsPerSlice: limited(settings.maxEndpointsPerSlice)),
      EndpointSliceMirroringController(
        maxEndpointsPerSubset: limited(settings.mirroringMaxEndpointsPerSubset)),
    ] + builtIn + (settings.clusterDNS.map { [ClusterDNSController(address: $0)] } ?? [])
  }
}
