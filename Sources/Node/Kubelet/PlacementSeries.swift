internal import DeviceAllocation
internal import MetricTypes

extension DeviceManager {
  /// The series of upstream's CPU manager and topology manager.
  func writeMetrics(into text: inout MetricText) {
    func write(_ name: String, _ kind: MetricText.Kind, _ value: Int, _ help: String) {
      text.family("kubelet_" + name, kind, help)
      text.sample("kubelet_" + name, "", Double(value))
    }
    let exclusive = exclusiveCPUCounts
    write(
      "cpu_manager_pinning_requests_total", .counter, counts.pinningRequests,
      "Containers that have asked for exclusive CPUs.")
    write(
      "cpu_manager_pinning_errors_total", .counter, counts.pinningErrors,
      "Containers that were refused exclusive CPUs.")
    write(
      "cpu_manager_shared_pool_size_millicores", .gauge, freeCPUCount * 1000,
      "CPUs that are neither reserved nor exclusive.")
    write(
      "cpu_manager_exclusive_cpu_allocation_count", .gauge, exclusive.values.reduce(0, +),
      "CPUs that containers have for themselves.")
    write(
      "topology_manager_admission_requests_total", .counter, counts.admissionRequests,
      "Pods that were checked for CPUs and devices.")
    write(
      "topology_manager_admission_errors_total", .counter, counts.admissionErrors,
      "Pods that were refused CPUs or devices under a topology policy.")
    guard !exclusive.isEmpty else { return }
    let name = "kubelet_cpu_manager_allocation_per_numa"
    text.family(name, .gauge, "Exclusive CPUs, by NUMA node.")
    for (node, count) in exclusive.sorted(by: { $0.key < $1.key }) {
      text.sample(name, "numa_node=\"\(node)\"", Double(count))
    }
  }
}
