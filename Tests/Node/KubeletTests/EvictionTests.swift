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

  init() throws {
    node = try RealNode { description, _ in description.capacity["ephemeral-storage"] = Quantity(100 << 30) }
  }

  /// Each pod uses its number of mebibytes of memory, and of its volume `v`.
  private func measure(
    freeMemory: Int = 1000, freeDiskPercent: Int = 50, _ pods: KeyValuePairs<String, Int>,
    adjust: (inout ResourceUsage) -> Void = { _ in }
  )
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
    adjust(&usage)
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

  /// Each container uses its number of mebibytes of memory, and twice that of the disk.
  private func containers(_ amounts: KeyValuePairs<String, Int>) -> [ResourceUsage.Container] {
    amounts.map { name, amount in
      var container = ResourceUsage.Container(name: name)
      container.memory = .init(time: node.cluster.now, workingSetBytes: amount << 20)
      (container.writableLayer, container.logs) = (.init(bytes: amount << 20), .init(bytes: amount << 20))
      return container
    }
  }

  private var eviction: RecordedEvent? { node.machine.events.first { $0.reason == "Evicted" } }

  @Test(
    "given a shortage, then the Event names the containers beyond their requests",
    arguments: [("memory", "20Mi,3Mi"), ("ephemeral-storage", "40Mi,6Mi")])
  func offenders(resource: String, amounts: String) throws {
    try node.add(
      container: "resources: {requests: {\(resource): 1Mi}}",
      spec: """
        initContainers: [{name: side, image: app, restartPolicy: Always}, \
        {name: modest, image: app, restartPolicy: Always, resources: {requests: {\(resource): 1Gi}}}]
        """)
    let (isMemory, used) = (
      resource == "memory", containers(["main": 20, "modest": 5, "side": 3, "debug": 9])
    )

    for _ in 0..<(isMemory ? 1 : 2) {
      try measure(freeMemory: isMemory ? 50 : 1000, freeDiskPercent: isMemory ? 50 : 5, ["web": 37]) {
        $0.pods[0].containers = used
      }
    }

    #expect(
      eviction?.annotations == [
        "starved_resource": resource, "offending_containers": "main,side",
        "offending_containers_usage": amounts,
      ])
    #expect(eviction?.message.hasSuffix("request is 0, has larger consumption of \(resource). ") == true)
  }

  @Test("given a request for the whole pod, then the Event of its eviction names the pod too")
  func offendingPod() throws {
    try node.add(spec: "resources: {requests: {memory: 1Mi}}")

    try measure(freeMemory: 50, ["web": 20])

    #expect(
      eviction?.annotations == [
        "starved_resource": "memory", "offending_containers": "", "offending_containers_usage": "",
        "offending_pod": "web", "offending_pod_usage": "20Mi",
      ])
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

  @Test(
    "given deleted files that are still open, then they count for the order, and not towards a limit",
    arguments: [false, true])
  func deletedFiles(isInLayer: Bool) throws {
    try node.add()
    try node.add(
      "holder", container: "resources: {limits: {ephemeral-storage: 5Mi}, requests: {ephemeral-storage: 0}}")

    for (free, expected) in [(50, []), (5, []), (5, ["holder"])] {
      try measure(freeDiskPercent: free, ["holder": 0, "web": 9]) { usage in
        let held = ResourceUsage.Disk(bytes: 10 << 20)
        if isInLayer {
          usage.pods[0].deletedOnImageDisk = held
        } else {
          usage.pods[0].deletedOnNodeDisk = held
        }
      }
      #expect(evicted == expected)
    }
  }

  private func addFinishedPod(_ name: String) throws {
    try node.add(name, spec: "restartPolicy: Never")
    try node.exit(name, code: 0, message: "done")
  }

  @Test("given too little disk, then finished pods lose their containers first, and keep their status")
  func finishedPods() throws {
    try node.add()
    try node.add("batch", spec: "restartPolicy: Never")
    try measure(freeDiskPercent: 5, ["web": 1])
    try node.exit("batch", code: 0, message: "done")
    let state = try node.main("batch").state

    try measure(freeDiskPercent: 5, ["web": 1])
    try measure(["web": 1])
    try node.restart()

    #expect(evicted == [] && node.machine.runtime.pods.values.map(\.name) == ["web"])
    #expect(try node.pod("batch").status.phase == .succeeded && node.main("batch").state == state)
  }

  @Test("given a reclaim that never ends, then eviction waits for it only so long", arguments: [false, true])
  func endlessReclaim(ofImages: Bool) throws {
    try node.add()
    if !ofImages { try addFinishedPod("batch") }
    node.machine.hangs = ["removeSandboxes"]

    for _ in 0..<(ofImages ? 4 : 5) {
      #expect(evicted == [])
      try measure(freeDiskPercent: 5, ["web": 1]) { $0.isCollectingImages = ofImages }
      try node.advance(10)
    }

    #expect(evicted == ["web"] && node.machine.reclaims == 1)
  }

  @Test(
    "given a disk of their own for images, then pods are ranked by what they have on the disk that is short",
    arguments: [
      (EvictionThreshold.Signal.nodeBytes, "a", 0), (.nodeInodes, "b", 0), (.imageBytes, "c", 1),
      (.imageInodes, "d", 1),
    ])
  func dedicatedDisk(signal: EvictionThreshold.Signal, victim: String, reclaims: Int) throws {
    for name in ["a", "b", "c", "d"] { try node.add(name) }
    func disk(_ bytes: EvictionThreshold.Signal, _ inodes: EvictionThreshold.Signal)
      -> ResourceUsage.FileSystem
    {
      .init(
        capacityBytes: 100, availableBytes: signal == bytes ? 1 : 50, usedBytes: 0, inodes: 100,
        inodesFree: signal == inodes ? 1 : 50)
    }
    var exited = ResourceUsage.Container(name: "main")
    exited.writableLayer = .init(bytes: 20, inodes: 1)

    for _ in 0..<2 {
      try measure(["a": 0, "b": 0, "c": 0, "d": 0]) { usage in
        usage.hasDedicatedImageFileSystem = true
        usage.nodeFileSystem = disk(.nodeBytes, .nodeInodes)
        usage.imageFileSystem = disk(.imageBytes, .imageInodes)
        usage.pods[0].kubeletFiles = .init(bytes: 10, inodes: 1)
        usage.pods[1].volumes["v"] = .init(bytes: 1, inodes: 20)
        usage.pods[2].exitedContainers = [exited]
        usage.pods[3].runtimeFiles = .init(bytes: 1, inodes: 10)
      }
    }

    #expect(evicted == [victim] && node.machine.reclaims == reclaims)
  }

  @Test("given a soft threshold, then pods go after its grace period, and until the minimum is reclaimed")
  func softThreshold() throws {
    var threshold = EvictionThreshold(.memory, .quantity(Quantity(500 << 20)))
    (threshold.gracePeriod, threshold.minimumReclaim) = (.seconds(60), .quantity(Quantity(200 << 20)))
    node.machine.settings.evictionThresholds = [threshold]
    node.machine.settings.maxEvictionGracePeriod = .seconds(7)
    try node.restart()
    for name in ["a", "b", "c"] { try node.add(name) }

    var counts: [Int] = []
    for free in [400, 600, 400, 400, 600, 600, 800, 600] {
      try measure(freeMemory: free, ["a": 3, "b": 2, "c": 1])
      counts.append(evicted.count)
      try node.advance(60)
    }

    #expect(counts == [0, 0, 0, 1, 1, 2, 2, 2])
    let timeouts: [Duration] = node.machine.calls.compactMap {
      if case .stopContainer(_, let timeout) = $0.operation { timeout } else { nil }
    }
    #expect(timeouts == [.seconds(7), .seconds(7)])
  }

  @Test("given files outside volumes and running containers, then they count towards the limits")
  func otherFiles() throws {
    for name in ["exited", "hosts", "resolver", "restarted"] {
      try node.add(
        name, container: "resources: {limits: {ephemeral-storage: 5Mi}, requests: {ephemeral-storage: 0}}")
    }
    func instance(_ mebibytes: Int) -> [ResourceUsage.Container] {
      var container = ResourceUsage.Container(name: "main")
      container.writableLayer = .init(bytes: mebibytes << 20)
      return [container]
    }

    try measure(["exited": 0, "hosts": 0, "resolver": 0, "restarted": 0]) { usage in
      usage.pods[0].exitedContainers = instance(6)
      usage.pods[1].kubeletFiles = .init(bytes: 6 << 20)
      usage.pods[2].runtimeFiles = .init(bytes: 6 << 20)
      usage.pods[3].containers = instance(4)
      usage.pods[3].exitedContainers = instance(4)
    }

    #expect(evicted == ["exited", "hosts", "resolver"])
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
