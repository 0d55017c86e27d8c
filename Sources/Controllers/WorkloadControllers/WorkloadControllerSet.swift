package import ControllerRuntime
internal import KubeTypes

/// The controllers that keep long-running pods in being.
package enum WorkloadControllerSet {
  package struct Settings: Sendable {
    /// Upstream's feature gate `MaxUnavailableStatefulSet`, which is off in 1.36 (KEP-961).
    package var honorsStatefulSetMaxUnavailable = false

    package init() {}
  }

  package static func all(_ settings: Settings = Settings()) -> [any Reconciler] {
    [
      DeploymentController(),
      ReplicaController<ReplicaSet>(),
      ReplicaController<ReplicationController>(),
      StatefulSetController(honorsMaxUnavailable: settings.honorsStatefulSetMaxUnavailable),
      DaemonSetController(),
    ]
  }
}
