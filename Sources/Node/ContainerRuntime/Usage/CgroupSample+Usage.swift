internal import ContainerStatistics
internal import KubeObject
internal import Kubelet

extension CgroupSample {
  func number(_ field: Field) -> Int? { self[field].map { Int(clamping: $0) } }

  func cpu(at time: Timestamp) -> ResourceUsage.CPU? {
    number(.cpuTime).map { ResourceUsage.CPU(time: time, usageNanoseconds: $0) }
  }

  func memory(at time: Timestamp) -> ResourceUsage.Memory? {
    guard let workingSet = number(.workingSet) else { return nil }
    var memory = ResourceUsage.Memory(time: time, workingSetBytes: workingSet)
    memory.usageBytes = number(.memoryUsage)
    memory.rssBytes = number(.rss)
    memory.swapBytes = number(.swap)
    memory.swapLimitBytes = number(.finiteSwapLimit)
    memory.pageFaults = number(.pageFaults)
    memory.majorPageFaults = number(.majorPageFaults)
    if let limit = number(.memoryLimit), limit > 0 { memory.availableBytes = max(0, limit - workingSet) }
    return memory
  }
}

extension ResourceUsage.Memory {
  /// Bounds what the root cgroup has available by the machine's memory. Reserved huge pages are in no working set, and
  /// of no use to other allocations, so they are taken off as in Kubernetes 1.37 (`HugepageAwareEviction`).
  mutating func limitToMachine(bytes: Int, hugePages: [(size: Int, count: Int)]) {
    let ordinary = hugePages.reduce(bytes) { $0 - $1.size * $1.count }
    availableBytes = min(max(0, ordinary - workingSetBytes), availableBytes ?? .max)
  }
}
