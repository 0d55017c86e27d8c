import Foundation
import KubeHelpers
import KubeObject
import Kubelet
import Synchronization
import Testing

@testable import ContainerRuntime

/// Plain files stand in for cgroup v2. The tests with containerd use the machine's own cgroups.
@Suite struct CgroupTreeTests {
  private let pod = "/kubepods/burstable/podu1"

  private func unified() throws -> Scratch {
    let scratch = try Scratch(files: [
      "cgroup.controllers": "cpuset cpu io memory pids\n", "cgroup.subtree_control": "cpu memory pids\n",
      "kubepods/burstable/podu2/cpu.weight": "10\n",
    ])
    for cgroup in ["/kubepods", "/kubepods/burstable", pod] {
      let files = [
        "cgroup.subtree_control": "", "cpu.weight": "100\n", "cpu.max": "max 100000\n", "memory.max": "max\n",
      ]
      for (name, text) in files { try scratch.write(text, to: "\(cgroup)/\(name)") }
    }
    return scratch
  }

  @Test func `a pod's cgroup gets controllers and limits, and its class the sum of the weights`() async throws
  {
    let scratch = try unified()
    var limits = CgroupLimits(cpuRequest: Quantity(1), memoryLimit: Quantity(4096))
    limits.cpuQuota = 50_000

    try await PodCgroups(tree: CgroupTree(mountPoint: scratch.path), root: "/").update(pod, to: limits)

    #expect(scratch.text("kubepods/cgroup.subtree_control") == "+cpu +memory +pids")
    #expect(scratch.text(pod + "/cpu.max") == "50000 100000" && scratch.text(pod + "/memory.max") == "4096")
    #expect(
      scratch.text(pod + "/cpu.weight") == "39" && scratch.text("kubepods/burstable/cpu.weight") == "49")
  }

  @Test func `the first step of a resize only raises limits`() async throws {
    let scratch = try unified()
    try scratch.write("50000 100000\n", to: pod + "/cpu.max")
    try scratch.write("8192\n", to: pod + "/memory.max")

    try await PodCgroups(tree: CgroupTree(mountPoint: scratch.path), root: "/").update(
      pod, to: CgroupLimits(memoryLimit: Quantity(4096)), onlyRaising: true)

    #expect(scratch.text(pod + "/cpu.max") == "max 100000" && scratch.text(pod + "/memory.max") == "8192\n")
  }

  @Test func `systemd is told the limits of a slice and of its class, and a pod keeps its driver`()
    async throws
  {
    let scratch = try unified()
    let slice = CgroupDriver.systemd.path(root: "/", .burstable, podUID: "u3")
    for cgroup in ["/kubepods.slice", "/kubepods.slice/kubepods-burstable.slice", slice] {
      for name in ["cgroup.subtree_control", "cpu.weight", "memory.max"] {
        try scratch.write("", to: "\(cgroup)/\(name)")
      }
    }
    let calls = Mutex<[String]>([])
    var cgroups = PodCgroups(tree: CgroupTree(mountPoint: scratch.path), root: "/")
    cgroups.callSystemd = { call in
      calls.withLock {
        $0.append("\(call[2]) " + call.drop { $0 != "CPUWeight" }.prefix(3).joined(separator: " "))
      }
    }

    try await cgroups.update(pod, to: CgroupLimits())
    try await cgroups.update(slice, to: CgroupLimits(cpuRequest: Quantity(1), memoryLimit: Quantity(4096)))

    #expect(
      calls.withLock { $0 } == [
        "kubepods-burstable-podu3.slice CPUWeight t 39", "kubepods-burstable.slice CPUWeight t 39",
      ])
    #expect(scratch.text(slice + "/memory.max") == "4096")
    #expect(["u1", "u3", "u4"].map(cgroups.driver(ofPod:)) == [.cgroupfs, .systemd, nil])
  }

  @Test func `a pod's processes are those of all its containers`() throws {
    let scratch = try unified()
    try scratch.write("7\n0\n", to: pod + "/a/cgroup.procs")
    try scratch.write("8\n9\n", to: pod + "/b/cgroup.procs")

    #expect(CgroupTree(mountPoint: scratch.path).processes(of: pod) == [7, 8, 9])
  }

  /// Plain files keep their directory from being removed, as a process that does not end would.
  @Test func `a cgroup that stays busy has its processes killed, and is reported`() throws {
    let scratch = try unified()
    try scratch.write("", to: pod + "/stray/cgroup.kill")
    try scratch.write("", to: "kubepods/burstable/podu2/cgroup.kill")

    #expect(throws: RuntimeFailure.self) { try CgroupTree(mountPoint: scratch.path).remove(pod) }

    #expect(scratch.text(pod + "/stray/cgroup.kill") == "1")
    #expect(scratch.text("kubepods/burstable/podu2/cgroup.kill") == "")
  }

  @Test(
    .enabled(if: access("/sys/fs/cgroup/pids", W_OK) == 0 || access("/sys/fs/cgroup/cgroup.procs", W_OK) == 0)
  )
  func `a stray process does not keep one of the machine's cgroups`() throws {
    let tree = CgroupTree(mountPoint: "/sys/fs/cgroup")
    let cgroup = "/tern-stray-" + UUID().uuidString.prefix(8)
    let directory = tree.mountPoint + (tree.isV2 ? "" : "/pids") + cgroup
    try Files.createDirectories(directory + "/child")
    let stray = try Process.run(URL(fileURLWithPath: "/bin/sleep"), arguments: ["60"])
    try Files.write("\(stray.processIdentifier)", to: directory + "/child/cgroup.procs")

    // On a busy machine the process may need longer than one call waits.
    let isRemoved = (0..<100).contains { _ in (try? tree.remove(cgroup)) != nil }

    #expect(isRemoved && !Files.exists(directory))
  }
}
