internal import KubeObject
internal import Kubelet
internal import MetricTypes

/// The page of `/metrics/resource`, which metrics-server scrapes. Each sample has the time of its measurement,
/// because rates are computed from it.
enum ResourceMetrics {
  private struct Subject {
    let labels: String
    let cpu: ResourceUsage.CPU?
    let memory: ResourceUsage.Memory?
    var startTime: Timestamp?
  }

  static func page(of usage: ResourceUsage) -> [UInt8] {
    var pods: [Subject] = []
    var containers: [Subject] = []
    for pod in usage.pods {
      let labels =
        "namespace=\"\(MetricText.escaped(pod.namespace))\",pod=\"\(MetricText.escaped(pod.name))\""
      pods.append(Subject(labels: "{\(labels)}", cpu: pod.cpu, memory: pod.memory))
      containers += pod.containers.map {
        Subject(
          labels: "{container=\"\(MetricText.escaped($0.name))\",\(labels)}", cpu: $0.cpu, memory: $0.memory,
          startTime: $0.startTime)
      }
    }
    let node = Subject(labels: "", cpu: usage.cpu, memory: usage.memory)
    var page = ""
    for (kind, subjects) in [("container", containers), ("node", [node]), ("pod", pods)] {
      page += family(
        "\(kind)_cpu_usage_seconds_total", .counter, "CPU time that the \(kind) has used.", subjects
      ) {
        $0.cpu.map { "\(Double($0.usageNanoseconds) / 1e9) \(milliseconds($0.time))" }
      }
      page += family("\(kind)_memory_working_set_bytes", .gauge, "Working set of the \(kind).", subjects) {
        $0.memory.map { "\($0.workingSetBytes) \(milliseconds($0.time))" }
      }
      page += family("\(kind)_swap_usage_bytes", .gauge, "Swap that the \(kind) uses.", subjects) {
        $0.memory.flatMap { memory in memory.swapBytes.map { "\($0) \(milliseconds(memory.time))" } }
      }
    }
    page += family("container_swap_limit_bytes", .gauge, "Swap that the container may use.", containers) {
      $0.memory.flatMap { memory in memory.swapLimitBytes.map { "\($0) \(milliseconds(memory.time))" } }
    }
    page += family("container_start_time_seconds", .gauge, "Unix time of the container's start.", containers)
    {
      $0.startTime.map { "\(Double($0.seconds) + Double($0.nanoseconds) / 1e9)" }
    }
    page += family("resource_scrape_error", .gauge, "1 if the node could not be measured.", [node]) {
      $0.cpu == nil || $0.memory == nil ? "1" : "0"
    }
    return Array(page.utf8)
  }

  private static func family(
    _ name: String, _ kind: MetricText.Kind, _ help: String, _ subjects: [Subject],
    value: (Subject) -> String?
  ) -> String {
    let lines = subjects.compactMap { subject in value(subject).map { "\(name)\(subject.labels) \($0)\n" } }
    return lines.isEmpty ? "" : "# HELP \(name) \(help)\n# TYPE \(name) \(kind.rawValue)\n" + lines.joined()
  }

  private static func milliseconds(_ time: Timestamp) -> Int64 {
    time.seconds &* 1000 &+ Int64(time.nanoseconds / 1_000_000)
  }
}
