import ComponentMetrics
import MetricTypes

/// The scheduler's metrics, with the names and buckets of kube-scheduler.
struct SchedulerMetrics: Sendable {
  enum Outcome: Int, CaseIterable {
    case scheduled, unschedulable, error
  }

  /// Pods that needed this many attempts or more share a label.
  private static let attemptLabels = 15

  var preemptionAttempts = 0
  private let profiles: [String]
  /// By profile and outcome.
  private var attempts: [[Distribution]]
  private var decisions = Distribution(from: 0.001, buckets: 15)
  private var attemptsPerPod = Distribution(from: 1, buckets: 5)
  private var podDurations = [Distribution](
    repeating: Distribution(from: 0.01, buckets: 20), count: attemptLabels)
  private var victims = Distribution(from: 1, buckets: 7)

  init(profiles: [String]) {
    self.profiles = profiles
    attempts = profiles.map { _ in Outcome.allCases.map { _ in Distribution(from: 0.001, buckets: 15) } }
  }

  mutating func countAttempt(_ outcome: Outcome, profile: Int, taking duration: Duration) {
    attempts[profile][outcome.rawValue].record(duration / .seconds(1))
  }

  mutating func countDecision(taking duration: Duration) { decisions.record(duration / .seconds(1)) }

  mutating func countScheduledPod(attempts: Int, taking duration: Duration) {
    attemptsPerPod.record(Double(attempts))
    podDurations[min(attempts, Self.attemptLabels) - 1].record(duration / .seconds(1))
  }

  mutating func countPreemption(victims count: Int) { victims.record(Double(count)) }

  func write(
    queue: SchedulingQueue, gated: Int, assumed: Int, cluster: ClusterState, into text: inout MetricText
  ) {
    text.family("scheduler_pending_pods", .gauge, "Pods that wait to be scheduled, by queue.")
    let queues = [
      "active": queue.activeCount, "backoff": queue.backoffCount, "gated": gated,
      "unschedulable": queue.unschedulableCount,
    ]
    for (name, count) in queues.sorted(by: <) {
      text.sample("scheduler_pending_pods", "queue=\"\(name)\"", Double(count))
    }
    text.family(
      "scheduler_cache_size", .gauge, "Nodes, placed pods and assumed pods that the scheduler knows.")
    for (type, count) in [
      ("assumed_pods", assumed), ("nodes", cluster.nodes.count), ("pods", cluster.podCount),
    ] {
      text.sample("scheduler_cache_size", "type=\"\(type)\"", Double(count))
    }
    writeAttempts(into: &text)

    let algorithm = "scheduler_scheduling_algorithm_duration_seconds"
    text.family(algorithm, .histogram, "Time to choose a node for a pod, or to find that none fits.")
    decisions.write(algorithm, into: &text)
    text.family("scheduler_pod_scheduling_attempts", .histogram, "Attempts that a scheduled pod needed.")
    attemptsPerPod.write("scheduler_pod_scheduling_attempts", into: &text)
    let name = "scheduler_pod_scheduling_sli_duration_seconds"
    text.family(name, .histogram, "Time from a pod's first attempt until it was bound.")
    for (index, durations) in podDurations.enumerated() where index == 0 || durations.count > 0 {
      durations.write(
        name, "attempts=\"\(index + 1)\(index + 1 == Self.attemptLabels ? "+" : "")\"", into: &text)
    }
    text.family("scheduler_preemption_attempts_total", .counter, "Searches for pods to preempt.")
    text.sample("scheduler_preemption_attempts_total", "", Double(preemptionAttempts))
    text.family("scheduler_preemption_victims", .histogram, "Victims of each preemption.")
    victims.write("scheduler_preemption_victims", into: &text)
  }

  private func writeAttempts(into text: inout MetricText) {
    let series = zip(profiles, attempts).flatMap { profile, outcomes in
      zip(Outcome.allCases, outcomes).map {
        ("profile=\"\(MetricText.escaped(profile))\",result=\"\($0)\"", $1)
      }
    }
    text.family("scheduler_schedule_attempts_total", .counter, "Attempts to schedule a pod, by result.")
    for (labels, durations) in series {
      text.sample("scheduler_schedule_attempts_total", labels, Double(durations.count))
    }
    let name = "scheduler_scheduling_attempt_duration_seconds"
    text.family(name, .histogram, "Time from the start of an attempt until its binding succeeded or failed.")
    for (labels, durations) in series { durations.write(name, labels, into: &text) }
  }
}
