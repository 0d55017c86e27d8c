internal import KubeHelpers
internal import KubeTypes

/// The pods that stop together when the machine shuts down, and the time that they have (KEP-2000, KEP-2712).
package struct ShutdownStage: Equatable, Sendable {
  package static let criticalPriority = 2_000_000_000
  /// Ordinary pods get the 30 s that are the default of `terminationGracePeriodSeconds`.
  package static let defaults = [
    ShutdownStage(priority: 0, period: .seconds(30)),
    ShutdownStage(priority: criticalPriority, period: .seconds(15)),
  ]

  /// The stage has the pods from this priority up to that of the next. The first also has all below.
  package var priority: Int
  package var period: Duration

  package init(priority: Int, period: Duration) {
    self.priority = priority
    self.period = period
  }

  /// The longest that a shutdown takes.
  package static func duration(of stages: [ShutdownStage]) -> Duration {
    let fixed = NodeShutdown.announcementTimeout + NodeShutdown.cleanupTimeout
    // The drivers of the last stage's volumes get its period once more.
    return stages.map { $0.period + NodeShutdown.unmountTimeout }.reduce(fixed, +)
      + (stages.last?.period ?? .zero)
  }

  /// Unlike upstream, a static pod counts as critical whatever its priority, since it may be the API server.
  static func index(of pod: Pod, in stages: [ShutdownStage]) -> Int {
    let priority = max(pod.spec.priority ?? 0, pod.isCritical ? criticalPriority : .min)
    return stages.lastIndex { $0.priority <= priority } ?? 0
  }
}
