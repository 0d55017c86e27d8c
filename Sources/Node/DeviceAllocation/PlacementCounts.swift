/// What upstream's CPU manager and topology manager count. A restarted kubelet counts its running pods again.
package struct PlacementCounts: Equatable, Sendable {
  /// Containers that have asked for exclusive CPUs, and those among them that the CPU policy has rejected.
  package internal(set) var pinningRequests = 0
  package internal(set) var pinningErrors = 0
  /// All pods, and those that have not got their CPUs or devices under a topology policy.
  package internal(set) var admissionRequests = 0
  package internal(set) var admissionErrors = 0
}

extension DeviceManager {
  /// The CPUs that are neither reserved nor exclusive. There are none without the static policy.
  package var freeCPUCount: Int { cpuPolicy?.allocatable.subtracting(heldCPUs { _ in true }).count ?? 0 }

  /// The number of exclusive CPUs on each NUMA node. It is empty without the static policy.
  package var exclusiveCPUCounts: [Int: Int] {
    let held = heldCPUs { _ in true }
    let cpus = cpuPolicy?.machine.cpus ?? []
    return Dictionary(cpus.map { ($0.node, held.contains($0.id) ? 1 : 0) }, uniquingKeysWith: +)
  }
}
