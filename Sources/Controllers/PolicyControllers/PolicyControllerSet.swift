package import ControllerRuntime

/// The controllers of disruption budgets, autoscalers and resource quotas.
package enum PolicyControllerSet {
  /// The flags that begin with `--horizontal-pod-autoscaler-`.
  package struct Settings: Sendable {
    /// How often each autoscaler reads its metrics (`sync-period`).
    package var autoscalerSyncPeriod = Duration.seconds(15)
    /// How far a metric may be from its target, as a fraction, without any scaling (`tolerance`).
    package var autoscalerTolerance = 0.1
    /// How long a recommendation prevents scaling below it (`downscale-stabilization`).
    package var downscaleStabilization = Duration.seconds(300)
    /// How long after a pod's start its CPU counts only while it is ready (`cpu-initialization-period`).
    package var cpuInitializationPeriod = Duration.seconds(300)
    /// A pod that has been unready since this soon after its start was never ready (`initial-readiness-delay`).
    package var initialReadinessDelay = Duration.seconds(30)

    package init() {}
  }

  package static func all(_ settings: Settings = Settings()) -> [any Reconciler] {
    [DisruptionController(), AutoscalerController(settings: settings), ResourceQuotaController()]
  }
}
