import DeviceAllocation
import KubeObject
import Testing

/// The machine has two NUMA nodes of four cores. CPUs N and N + 8 share a core, and two cores a cache.
@Suite struct PlacementTests {
  private static let machine = MachineTopology(
    cpus: (0..<16).map { id in
      let core = id % 8
      return .init(id: id, core: core, cache: core / 2, socket: core / 4, node: core / 4)
    })

  private var node = DeviceNode()

  private mutating func start(
    reserved: Set<Int> = [0], _ options: Set<CPUPolicy.Option> = [], mode: TopologyPolicy.Mode? = nil,
    alignsWholePods: Bool = false
  ) {
    var topology = mode.flatMap { TopologyPolicy($0, on: Self.machine) }
    topology?.alignsWholePods = alignsWholePods
    node.manager = DeviceManager(
      cpuPolicy: CPUPolicy(Self.machine, reserved: reserved, options: options), topologyPolicy: topology)
    node.handle(.restored(node.disk))
  }

  private mutating func offer(_ nodes: [String: Int64], of resource: String = DeviceNode.gpu) {
    let list = DeviceList(nodes.mapValues { .init(isHealthy: true, numaNodes: [$0]) })
    node.handle(.listed(resource: resource, list, hasPreferences: false))
  }

  private func request(_ count: Int, of resource: String = "cpu", in container: String = "main")
    -> DeviceRequest
  {
    DeviceRequest(container: container, resource: resource, count: count, isInitializer: container == "init")
  }

  /// The reason of the pod's rejection, or else what the checkpoint gives the container.
  private func outcome(_ uid: String, _ container: String = "main") -> String? {
    node.failures[uid] ?? node.disk.cpus?.exclusive[uid]?[container].map(CPUList.text)
  }

  private var shared: String? { node.disk.cpus.map { CPUList.text($0.shared) } }

  @Test(
    arguments: [
      (1, [], "8"), (2, [], "1,9"), (3, [], "1,8-9"), (4, [], "1-2,9-10"), (8, [], "4-7,12-15"),
      (16, [], "UnexpectedAdmissionError"), (4, [.oneCache], "2-3,10-11"),
      (3, [.wholeCores], "SMTAlignmentError"),
    ] as [(Int, Set<CPUPolicy.Option>, String)])
  mutating func `a container gets whole parts first`(
    count: Int, options: Set<CPUPolicy.Option>, expected: String
  ) {
    start(options)

    node.add("a", [request(count)])

    #expect(outcome("a") == expected)
  }

  @Test mutating func `the shared pool lacks a pod's CPUs until it has ended`() {
    start([.strictReservation])

    node.add("a", [request(2, in: "init"), request(2), request(2, in: "other")])
    #expect(
      ["init", "main", "other"].map { outcome("a", $0) } == ["1,9", "1,9", "2,10"] && shared == "3-8,11-15")
    node.release("a")

    #expect(shared == "1-15")
  }

  @Test mutating func `requests, refusals and exclusive CPUs are counted`() {
    start([.wholeCores], mode: .restricted)

    node.add("a", [request(2, in: "init"), request(2)])
    node.add("odd", [request(3)])
    node.add("shared", [])

    let counts = node.manager.counts
    #expect(counts.pinningRequests == 3 && counts.pinningErrors == 1)
    #expect(counts.admissionRequests == 3 && counts.admissionErrors == 1)
    #expect(node.manager.exclusiveCPUCounts == [0: 2, 1: 0] && node.manager.freeCPUCount == 13)
  }

  @Test(arguments: [nil, TopologyPolicy.Mode.restricted])
  mutating func `a pod waits for the CPUs of one that is ending`(mode: TopologyPolicy.Mode?) {
    start(mode: mode)
    node.add("old", [request(8)])
    node.stop("old")

    node.add("new", [request(8)])
    #expect(outcome("new") == nil && !node.manager.mayStart(podUID: "new"))
    node.release("old")

    #expect(outcome("new") == "4-7,12-15" && node.manager.mayStart(podUID: "new"))
  }

  @Test mutating func `no pod passes one that waits for room on a NUMA node`() {
    start(mode: .singleNode)
    node.add("old", [request(8)])
    node.stop("old")
    node.add("first", [request(8)])

    node.add("second", [request(2)])
    #expect(outcome("first") == nil && outcome("second") == nil)
    node.release("old")

    #expect(outcome("first") == "4-7,12-15" && outcome("second") == "1,9")
  }

  @Test(arguments: [(false, "0-15"), (true, "0,2-8,10-15")])
  mutating func `recorded CPUs are freed if their container no longer qualifies`(
    keepsMain: Bool, pool: String
  ) {
    start()
    node.add("a", [request(2), request(2, in: "other")])
    let resized: [DeviceRequest] = keepsMain ? [request(2)] : []

    start()
    node.add("a", resized, isRunning: true)

    #expect(outcome("a", "other") == nil && shared == pool)
  }

  @Test mutating func `a restart keeps CPUs that still suit the machine, and rejects no running pod`() {
    start()
    for uid in ["moved", "kept"] { node.add(uid, [request(2)]) }

    start(reserved: [0, 1])
    for (uid, count) in [("moved", 2), ("kept", 2), ("large", 12)] {
      node.add(uid, [request(count)], isRunning: true)
    }

    #expect(
      ["moved", "kept", "large"].map { outcome($0) } == ["3,11", "2,10", nil] && node.ids("large") == [])
  }

  @Test(arguments: [
    (TopologyPolicy.Mode.singleNode, 2, 1, "4,12"), (.singleNode, 8, 0, "TopologyAffinityError"),
    (.restricted, 8, 0, "TopologyAffinityError"), (.bestEffort, 8, 0, "1-4,8-11"),
    (.restricted, 9, -1, "4-8,12-15"),
    (.singleNode, 9, 99, "TopologyAffinityError"),
  ])
  mutating func `CPUs follow a device`(mode: TopologyPolicy.Mode, count: Int, numaNode: Int, expected: String)
  {
    start(mode: mode)
    offer(["g": Int64(numaNode)])

    node.add("a", [request(count), request(1, of: DeviceNode.gpu)])

    #expect(outcome("a") == expected)
  }

  @Test(arguments: [(false, "left"), (true, "right")])
  mutating func `the scope decides whether a device follows another container`(isPod: Bool, expected: String)
  {
    start(mode: .singleNode, alignsWholePods: isPod)
    offer(["left": 0, "right": 1])

    node.add("a", [request(8, in: "other"), request(1, of: DeviceNode.gpu)])

    #expect(node.ids("a") == [expected])
  }

  @Test mutating func `no pod takes a device on which another's alignment has counted`() {
    let nic = "example.com/nic"
    start(mode: .singleNode)
    offer(["g": 0])
    offer(["left": 0, "right": 1], of: nic)
    node.holds = { if case .call(let call) = $0 { call.resource == DeviceNode.gpu } else { false } }
    node.add("slow", [request(1, of: DeviceNode.gpu), request(1, of: nic)])

    node.add("quick", [request(1, of: nic)])
    node.perform(node.held[0])

    #expect(node.ids("slow") == ["g", "left"] && node.ids("quick") == ["right"])
  }

  @Test mutating func `a pod that waits for its plugin holds up no other`() {
    start(mode: .singleNode)
    node.add("waiting", [request(2), request(1, of: DeviceNode.gpu)])

    node.add("next", [request(2)])

    #expect(outcome("waiting") == nil && outcome("next") == "1,9")
  }

  @Test func `the topology is read from sysfs`() {
    let files = [
      "cpu/online": "0,2", "node/online": "0,3", "node/node3/cpulist": "2", "node/node0/distance": "10 21",
      "node/node3/distance": "21 10", "cpu/cpu2/topology/physical_package_id": "1",
      "cpu/cpu2/topology/thread_siblings_list": "1-2", "cpu/cpu2/cache/index3/id": "7",
    ]

    let expected = MachineTopology(
      cpus: [
        .init(id: 0, core: 0, cache: 0, socket: 0, node: 0),
        .init(id: 2, core: 1, cache: 7, socket: 1, node: 3),
      ],
      distances: [0: [0: 10, 3: 21], 3: [0: 21, 3: 10]])
    #expect(MachineTopology { files[$0] } == expected && MachineTopology { _ in nil } == nil)
  }

  @Test func `a file of upstream's kubelet is read and written alike, and a changed one is refused`() throws {
    let text = """
      {"policyName":"static","defaultCpuSet":"0",
      "entries":{"cd7e9101-a9ad-498f-8ed6-a626eebd73e9":{"main":"1"}},"checksum":2530771406}
      """
    var file = try JSONValue.parse(Array(text.utf8))

    let checkpoint = try #require(CPUCheckpoint(file))

    #expect(checkpoint.shared == [0] && checkpoint.json.encodedSorted() == file.encodedSorted())
    file["defaultCpuSet"] = "0-1"
    #expect(CPUCheckpoint(file) == nil)
  }
}
