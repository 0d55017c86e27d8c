import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite("Eviction")
struct EvictionTests {
  private let node: RealNode

  init() throws { node = try RealNode() }

  /// Each pod uses its number of mebibytes of memory, and of its volume `v`.
  private func measure(freeMemory: Int = 1000, freeDiskPercent: Int = 50, _ pods: KeyValuePairs<String, Int>)
    throws
  {
    var usage = ResourceUsage(time: node.cluster.now)
    usage.memory = .init(time: usage.time, workingSetBytes: 1 << 30, availableBytes: freeMemory << 20)
    usage.nodeFileSystem = .init(
      capacityBytes: 100, availableBytes: freeDiskPercent, usedBytes: 0, inodes: 0, inodesFree: 0)
    for (name, amount) in pods {
      var pod = ResourceUsage.Pod(uid: try node.pod(name).uid, namespace: "default", name: name)
      pod.memory = .init(time: usage.time, workingSetBytes: amount << 20)
      pod.volumes["v"] = .init(bytes: amount << 20)
      usage.pods.append(pod)
    }
    try node.deliver(.usage(usage))
  }

  private var evicted: [String] {
    node.cluster.list(Pod.self).filter { $0.status.reason == "Evicted" }.map(\.name)
  }

  @Test("given too little memory, then pods beyond their requests go first, one for each fresh measurement")
  func memory() throws {
    try node.add("within", container: "resources: {requests: {memory: 1Gi}}")
    try node.add("small")
    try node.add("large")
    let pods: KeyValuePairs = ["within": 900, "small": 10, "large": 50]

    for expected in [["large"], ["large"], ["large", "small"]] {
      try measure(freeMemory: 50, pods)
      #expect(evicted == expected)
    }

    #expect(try node.pod("large").status.condition("DisruptionTarget")?.reason == "TerminationByKubelet")
    #expect(try node.condition("MemoryPressure") == .true && node.machine.runtime.pods.count == 1)
  }

  @Test("given an API that takes no status, then an evicted pod gives back its room all the same")
  func withoutStatus() throws {
    try node.add()
    node.cluster.intercept = { $0.subresource == "status" ? APIStatus.cancelled : nil }

    try measure(freeMemory: 50, ["web": 1])

    #expect(node.machine.runtime.pods.isEmpty && evicted == [])
    node.cluster.intercept = nil
    try node.advance(1)
    #expect(try evicted == ["web"] && node.main().state.terminated?.exitCode == 143)
  }

  @Test("given memory pressure, then best-effort pods are rejected until the transition period is over")
  func admission() throws {
    try measure(freeMemory: 50, [:])
    try measure([:])
    try node.add("best-effort")
    try node.add("burstable", container: "resources: {requests: {memory: 1Mi}}")

    try node.advance(301)
    try measure([:])
    try node.add("later")

    #expect(try evicted == ["best-effort"] && node.condition("MemoryPressure") == .false)
  }

  @Test("given too little disk, then images go before pods, and those of low priority before others")
  func disk() throws {
    let volume = "volumes: [{name: v, emptyDir: {}}]"
    try node.cluster.apply(
      "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}")
    try node.add(spec: volume)
    try node.add("important", spec: volume + ", priorityClassName: high")

    try measure(freeDiskPercent: 5, ["web": 1, "important": 9])
    #expect(node.machine.reclaims == 1 && evicted == [])

    try measure(freeDiskPercent: 5, ["web": 1, "important": 9])
    #expect(try evicted == ["web"] && node.condition("DiskPressure") == .true)
  }

  @Test("given pods beyond their limits of local storage, then they are evicted without any pressure")
  func limits() throws {
    try node.add("volume", spec: "volumes: [{name: v, emptyDir: {sizeLimit: 1Mi}}]")
    for name in ["total", "within"] {
      try node.add(
        name, container: "resources: {limits: {ephemeral-storage: 5Mi}, requests: {ephemeral-storage: 0}}",
        spec: "volumes: [{name: v, emptyDir: {}}]")
    }

    try measure(["volume": 2, "total": 6, "within": 4])

    #expect(evicted == ["total", "volume"])
  }

  @Test("given thresholds as text, then they lower what is allocatable, and bad ones are refused")
  func thresholds() throws {
    var description = NodeDescription(name: "a", address: IPAddress(.v4, 1))
    description.capacity = ["memory": Quantity(4096), "ephemeral-storage": Quantity(1000)]

    description.setAllocatable(
      thresholds: try EvictionThreshold.parse("memory.available<1Ki, nodefs.available<10%"))

    #expect(description.allocatable == ["memory": Quantity(3072), "ephemeral-storage": Quantity(900)])
    for text in ["memory<1Ki", "memory.available<-1", "memory.available<nan%", "pid.available"] {
      #expect(throws: EvictionThreshold.ParseError.self) { try EvictionThreshold.parse(text) }
    }
  }
}
