package import BatchControllers
package import ControllerRuntime
package import CoreControllers
package import NetworkControllers
package import NodeControllers
package import PolicyControllers
internal import ResourceClaims
package import StorageControllers
package import WorkloadControllers

/// Every controller of the controller manager.
package enum AllControllers {
  package struct Settings: Sendable {
    package var batch = BatchControllerSet.Settings()
    package var core = CoreControllerSettings()
    package var network = NetworkControllerSettings()
    package var nodes = NodeControllerSet.Settings()
    package var policy = PolicyControllerSet.Settings()
    package var storage = StorageControllerSet.Settings()
    package var workloads = WorkloadControllerSet.Settings()

    package init() {}
  }

  /// Includes the controllers that run only with a key, a certificate, a pod network or another flag.
  package static let names = Set(all().map(\.name) + CoreControllerSet.names + optionalNames).sorted()

  private static let optionalNames = [
    "cluster-dns-controller", "local-path-provisioner-controller", "node-ipam-controller",
  ]

  /// Those that run with these settings. Controllers start in this order.
  package static func all(_ settings: Settings = Settings()) -> [any Reconciler] {
    let sets: [[any Reconciler]] = [
      WorkloadControllerSet.all(settings.workloads), NetworkControllerSet.all(settings.network),
      NodeControllerSet.all(settings.nodes), BatchControllerSet.all(settings.batch),
      PolicyControllerSet.all(settings.policy), StorageControllerSet.all(settings.storage),
      CoreControllerSet.all(settings.core), [ResourceClaimController(), DeviceTaintEvictionController()],
    ]
    return sets.flatMap { $0 }
  }
}
