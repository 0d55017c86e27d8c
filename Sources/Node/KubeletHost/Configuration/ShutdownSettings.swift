internal import ComponentConfig
internal import KubeObject
internal import Kubelet

/// `shutdownGracePeriod` and its siblings. As in kubeadm's files, `0s` stands for the default.
struct ShutdownSettings: Sendable {
  typealias Failure = ConfigurationFieldError

  /// systemd forces a reboot that has taken 30 minutes.
  private static let longest = Duration.seconds(25 * 60)

  private var total: Duration?
  private var critical: Duration?
  private var byPriority: [ShutdownStage] = []

  /// Whether upstream's kubelet would shut down gracefully with these settings.
  var isConfigured: Bool { total != nil || !byPriority.isEmpty }

  var stages: [ShutdownStage] {
    guard byPriority.isEmpty else { return byPriority.sorted { $0.priority < $1.priority } }
    var stages = ShutdownStage.defaults
    if let total { (stages[0].period, stages[1].period) = (total - (critical ?? .zero), .zero) }
    if let critical { stages[1].period = critical }
    return stages
  }

  /// Returns whether it knows the key.
  mutating func set(_ key: String, to field: ConfigurationField) throws(Failure) -> Bool {
    switch key {
    case "shutdownGracePeriod": total = field.value == "0s" ? nil : try field.duration()
    case "shutdownGracePeriodCriticalPods": critical = field.value == "0s" ? nil : try field.duration()
    case "shutdownGracePeriodByPodPriority":
      byPriority = try field.elements().map { entry throws(Failure) in
        try entry.allow(["priority", "shutdownGracePeriodSeconds"])
        return ShutdownStage(
          priority: try entry["priority"].integer(in: Int(Int32.min)...Int(Int32.max)) ?? 0,
          period: .seconds(try entry["shutdownGracePeriodSeconds"].integer(in: 0...Int(Int32.max)) ?? 0))
      }
    default: return false
    }
    return true
  }

  func validate() throws(Failure) {
    guard byPriority.isEmpty || (total == nil && critical == nil) else {
      throw Failure(
        description: "shutdownGracePeriodByPodPriority: excludes shutdownGracePeriod and "
          + "shutdownGracePeriodCriticalPods")
    }
    guard stages.allSatisfy({ $0.period >= .zero }) else {
      throw Failure(description: "shutdownGracePeriodCriticalPods: must be at most shutdownGracePeriod")
    }
    guard stages.map(\.period).reduce(.zero, +) <= Self.longest else {
      throw Failure(
        description:
          "shutdownGracePeriod: the periods must add up to at most 25m, since systemd forces a reboot "
          + "after 30m")
    }
  }
}
