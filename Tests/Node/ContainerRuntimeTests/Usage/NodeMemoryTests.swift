import KubeObject
import Kubelet
import Testing

@testable import ContainerRuntime

struct NodeMemoryTests {
  /// In gibibytes, on a machine that has 16 of them, and has reserved 2 as small huge pages and 4 as large ones.
  private func available(workingSet: Int, belowCgroupLimit: Int? = nil) -> Int? {
    var memory = ResourceUsage.Memory(
      time: Timestamp(seconds: 0), workingSetBytes: workingSet << 30,
      availableBytes: belowCgroupLimit.map { $0 << 30 })
    memory.limitToMachine(bytes: 16 << 30, hugePages: [(2 << 20, 1024), (1 << 30, 4)])
    return memory.availableBytes.map { $0 >> 30 }
  }

  @Test func `huge pages are not available memory`() {
    #expect(available(workingSet: 3) == 7)
    #expect(available(workingSet: 11) == 0)
  }

  @Test func `huge pages are not taken off the limit of a node that runs in a cgroup`() {
    #expect(available(workingSet: 3, belowCgroupLimit: 2) == 2)
  }
}
