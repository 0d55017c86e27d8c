package import ControllerRuntime
package import TimeZones

/// The controllers of Jobs and CronJobs, and those that remove what has finished.
package enum BatchControllerSet {
  package struct Settings: Sendable {
    /// The number of terminated pods above which the oldest are deleted, or 0 to keep all
    /// (`--terminated-pod-gc-threshold`).
    package var terminatedPodThreshold = 12_500
    /// The zones that CronJobs can use. A process passes `TimeZoneDatabase.read()`.
    package var timeZones = TimeZoneDatabase()

    package init() {}
  }

  package static func all(_ settings: Settings = Settings()) -> [any Reconciler] {
    [
      JobController(), CronJobController(timeZones: settings.timeZones), FinishedJobController(),
      PodGarbageCollector(terminatedPodThreshold: settings.terminatedPodThreshold),
    ]
  }
}
