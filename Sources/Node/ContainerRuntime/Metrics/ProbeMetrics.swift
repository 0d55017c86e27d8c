internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import MetricTypes

/// The series of `/metrics/probes`. Those of a pod go when it ends.
struct ProbeMetrics: Sendable {
  enum Outcome: String, CaseIterable {
    case successful, failed, unknown
  }

  /// A pod can have thousands of containers. Its further probes are not counted.
  static let maxProbesOfPod = 100

  private var results = CounterFamily("prober_probe_total", "Probes of a container, by result.")
  private var durations = DurationFamily(
    "prober_probe_duration_seconds", "Duration of probes that did not fail.")
  /// By pod UID, the labels that the two families share.
  private var probes: [String: Set<String>] = [:]

  mutating func record(
    _ outcome: Outcome, of kind: ProbeKind, in container: String, of pod: Pod, _ duration: Duration
  ) {
    let labels = [
      ("container", container), ("namespace", pod.namespace), ("pod", pod.name),
      ("probe_type", kind.rawValue),
    ]
    .map { "\($0)=\"\(MetricText.escaped($1))\"" }.joined(separator: ",")
    if probes[pod.uid]?.contains(labels) != true {
      guard probes[pod.uid]?.count ?? 0 < Self.maxProbesOfPod else { return }
      probes[pod.uid, default: []].insert(labels)
    }
    results.add(Self.labels(labels, podUID: pod.uid, outcome))
    if outcome != .failed { durations.record(duration, labels) }
  }

  mutating func remove(podUID: String) {
    for labels in probes.removeValue(forKey: podUID) ?? [] {
      durations.remove(labels)
      for outcome in Outcome.allCases { results.remove(Self.labels(labels, podUID: podUID, outcome)) }
    }
  }

  func write(into text: inout MetricText) {
    results.write(into: &text)
    durations.write(into: &text)
  }

  private static func labels(_ shared: String, podUID: String, _ outcome: Outcome) -> String {
    "\(shared),pod_uid=\"\(MetricText.escaped(podUID))\",result=\"\(outcome.rawValue)\""
  }
}
