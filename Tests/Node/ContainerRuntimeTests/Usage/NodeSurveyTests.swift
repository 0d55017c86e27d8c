import CRI
import ContainerStatistics
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import ContainerRuntime

struct NodeSurveyTests {
  private func record(containers: [String]) -> PodRecord {
    var (record, sandbox) = (PodRecord(), CRISandbox())
    (sandbox.id, sandbox.metadata.name, sandbox.metadata.namespace) = ("s1", "web", "team")
    record.sandboxes = [sandbox]
    record.containers = containers.map { id in
      var status = CRIContainerStatus()
      (status.id, status.state, status.metadata.name, status.image.image) = (id, .running, "app", "nginx")
      return ContainerRecord(status, sandboxID: "s1", runtime: "any", terminationMessage: "")
    }
    return record
  }

  private func usage(_ snapshot: NodeSnapshot) -> [Substring] {
    String(decoding: Array(CadvisorPage(snapshot).joined()), as: UTF8.self).split(separator: "\n").filter {
      $0.hasPrefix("container_memory_usage_bytes")
    }
  }

  @Test func `the machine is the one that the Node's status describes`() throws {
    let scratch = try Scratch(files: ["cgroup.controllers": "cpu memory"])
    let directory = CgroupDirectory(PodCgroups(tree: CgroupTree(mountPoint: scratch.path), root: "/"))
    var labels: [String: CgroupLabels] = [:]

    let machine = try #require(
      NodeSurvey(directory: directory, records: [:]).snapshot(labels: &labels).machine)

    let info = try MachineInfo.read()
    #expect(Int64(machine.cores) == info.capacity["cpu"]?.value)
    #expect(Int64(machine.memoryBytes) == info.capacity["memory"]?.value)
    #expect(machine.bootID == Files.text("/proc/sys/kernel/random/boot_id"))
    #expect(machine.machineID == info.system.machineID && machine.systemUUID == info.system.systemUUID)
  }

  @Test(arguments: [
    (CgroupDriver.cgroupfs, "", ""), (.cgroupfs, "crio-", ""), (.systemd, "cri-containerd-", ".scope"),
    (.systemd, "crio-", ".scope"),
  ])
  func `each level is found under each driver and runtime`(
    driver: CgroupDriver, prefix: String, suffix: String
  )
    throws
  {
    let pod = driver.path(root: "/", .burstable, podUID: "u-1")
    let levels = [
      driver.path(root: "/", .guaranteed), driver.path(root: "/", .burstable), pod,
      "\(pod)/\(prefix)s1\(suffix)", "\(pod)/\(prefix)c1\(suffix)",
    ]
    let scratch = try Scratch(files: ["cgroup.controllers": "cpu memory"])
    for (index, level) in (levels + ["\(pod)/crio-conmon-c1\(suffix)"]).enumerated() {
      try scratch.write("\(index)\n", to: level.dropFirst() + "/memory.current")
    }
    let directory = CgroupDirectory(PodCgroups(tree: CgroupTree(mountPoint: scratch.path), root: "/"))
    var labels: [String: CgroupLabels] = [:]

    let survey = NodeSurvey(directory: directory, records: ["u-1": record(containers: ["c1", "in-a-vm"])])
    let lines = usage(survey.snapshot(labels: &labels))

    try #require(lines.count == levels.count)
    for (index, line) in lines.enumerated() {
      #expect(line.contains("id=\"\(levels[index])\"") && line.hasSuffix(" \(index)"))
      #expect(line.contains(#"namespace="team",pod="web""#) == (index >= 2))
    }
    #expect(lines[4].contains(#"container="app""#) && lines[4].contains(#"image="nginx:latest""#))

    _ = NodeSurvey(directory: directory, records: [:]).snapshot(labels: &labels)
    #expect(Set(labels.keys) == Set(levels[..<2]))
  }
}
