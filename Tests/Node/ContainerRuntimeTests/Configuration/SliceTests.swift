import KubeHelpers
import KubeObject
import Testing

@testable import ContainerRuntime

@Suite struct SliceTests {
  private let infinity = "18446744073709551615"

  @Test func `cgroups have upstream's names`() {
    #expect(
      CgroupDriver.cgroupfs.path(root: "/a-b", .burstable, podUID: "1-2") == "/a-b/kubepods/burstable/pod1-2")
    #expect(
      CgroupDriver.systemd.path(root: "/", .burstable, podUID: "1-2")
        == "/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod1_2.slice")
    #expect(
      CgroupDriver.systemd.path(root: "/", .guaranteed, podUID: "1") == "/kubepods.slice/kubepods-pod1.slice")
  }

  @Test(arguments: ["/a/b", "/a.slice/a-b.slice", "/a-b.slice"])
  func `the root becomes a slice, unless it is one`(root: String) {
    #expect(CgroupDriver.systemd.path(root: root, .guaranteed) == "/a.slice/a-b.slice/a-b-kubepods.slice")
  }

  @Test func `a cgroup of the cgroupfs driver is no slice, even below one`() {
    #expect(Slice(cgroup: CgroupDriver.cgroupfs.path(root: "/a.slice", .guaranteed)) == nil)
  }

  @Test func `limits become the properties of each cgroup version`() throws {
    let slice = try #require(Slice(cgroup: "/a.slice/a-b.slice"))
    var limits = CgroupLimits(cpuRequest: Quantity(1), memoryLimit: Quantity(4096))
    limits.cpuQuota = 25_100
    let accounting = "CPUAccounting b true MemoryAccounting b true TasksAccounting b true"

    #expect(
      slice.start(Slice.rounded(limits), isV2: true).joined(separator: " ")
        == "StartTransientUnit ssa(sv)a(sa(sv)) a-b.slice replace 8 DefaultDependencies b false \(accounting) "
        + "CPUWeight t 39 CPUQuotaPerSecUSec t 260000 MemoryMax t 4096 TasksMax t \(infinity) 0")
    #expect(
      slice.update(CgroupLimits(), isV2: false).joined(separator: " ")
        == "SetUnitProperties sba(sv) a-b.slice true 7 \(accounting) CPUShares t 2 "
        + "CPUQuotaPerSecUSec t \(infinity) MemoryLimit t \(infinity) TasksMax t \(infinity)")
  }

  @Test func `each weight has shares that stand for it`() {
    var limits = CgroupLimits()
    let wrong = (1...10_000).filter { weight in
      limits.cpuShares = CgroupLimits.shares(weight: weight)
      return limits.cpuWeight != weight || !CgroupLimits.shareRange.contains(limits.cpuShares)
    }

    #expect(wrong == [])
  }
}
