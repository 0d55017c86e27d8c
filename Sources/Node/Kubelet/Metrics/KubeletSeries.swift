internal import MetricTypes

/// Something that the kubelet's metrics count.
enum KubeletObservation: Equatable, Sendable {
  case podStarted(after: Duration)
  case podSynced(operation: String, duration: Duration)
  case containerExited(PodContainer.Role, code: Int, reason: String)
  case evicted(signal: String)
}

/// The series of the kubelet's core, with upstream's names, labels and buckets.
struct KubeletSeries: Sendable {
  private var starts = DurationFamily(
    "kubelet_pod_start_duration_seconds",
    "Time from first seeing a pod until all its containers have started.",
    bounds: [
      0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700,
      3600,
    ])
  private var syncs = DurationFamily(
    "kubelet_pod_worker_duration_seconds", "Time for which a pod had operations in flight without a break.")
  private var exits = CounterFamily("kubelet_terminated_containers_total", "Containers that have exited.")
  private var evictions = CounterFamily("kubelet_evictions", "Pods that were evicted, by signal.")

  mutating func record(_ observation: KubeletObservation) {
    switch observation {
    case .podStarted(let duration): starts.record(duration)
    case .podSynced(let operation, let duration): syncs.record(duration, "operation_type=\"\(operation)\"")
    case .evicted(let signal): evictions.add("eviction_signal=\"\(signal)\"")
    case .containerExited(let role, let code, let reason):
      let type =
        role == .regular ? "container" : role == .ephemeral ? "ephemeral_container" : "init_container"
      // A process has 256 codes, and the runtime a handful of reasons.
      let code = (-1...255).contains(code) ? String(code) : "other"
      exits.add("container_type=\"\(type)\",exit_code=\"\(code)\",reason=\"\(MetricText.escaped(reason))\"")
    }
  }

  func write(into text: inout MetricText) {
    starts.write(into: &text)
    syncs.write(into: &text)
    exits.write(into: &text)
    evictions.write(into: &text)
  }
}
