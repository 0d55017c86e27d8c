import ControllerRuntime
import DeviceAllocation
import InMemoryCluster
import KubeClient
import KubeHelpers
import KubeObject
import KubeTypes
import Kubelet
import Testing

@Suite struct ResourceClaimTests {
  private let node: RealNode

  init() throws { node = try RealNode() }

  private var calls: [String] { node.machine.driver.calls }

  /// The CDI devices of each container that the present kubelet has created.
  private var created: [[String]] {
    node.machine.calls.filter { $0.name == "createContainer" }.map { call in
      call.devices.claims.flatMap { $0.devices["x.io"] ?? [] }.flatMap(\.cdiNames)
    }
  }

  private func hasWarned(_ text: String) -> Bool {
    node.machine.events.contains { $0.message.contains(text) }
  }

  private func add(
    _ name: String = "web", claimUID: String = "one", request: String? = "a", isReserved: Bool = true
  ) throws {
    try node.cluster.apply(
      RealNode.manifest(
        name, container: request.map { "resources: {claims: [{name: c, request: '\($0)'}]}" } ?? "",
        spec: "restartPolicy: OnFailure, resourceClaims: [{name: c, resourceClaimName: gpu}]"))
    var claim = ResourceClaim()
    (claim.metadata.namespace, claim.metadata.name, claim.metadata.uid) = ("default", "gpu", claimUID)
    claim.status.allocation = .with { $0.devices.results = [.with { $0.driver = "x.io" }] }
    node.machine.driver.claims["gpu"] = isReserved ? claim.reserved(for: try node.pod(name)) : claim
    try node.advance(0)
  }

  @Test func `a shared claim is prepared once, and unprepared before its last pod is terminal`() throws {
    try add()
    try add("peer", request: "")
    #expect(created == [["x.io/gpu=a"], ["x.io/gpu=a", "x.io/gpu=b"]])

    try node.exit("peer", code: 0)
    node.machine.driver.failing = [.unprepare]
    try node.exit(code: 0)
    #expect(try node.pod("peer").isTerminal && !node.pod().isTerminal && calls == ["prepare one"])
    node.machine.driver.failing = []
    try node.advance(1)

    #expect(try node.pod().status.phase == .succeeded && calls == ["prepare one", "unprepare one"])
    #expect(node.machine.driver.checkpoint.records.isEmpty)
  }

  enum End: CaseIterable {
    case exit, deletion, forcedDeletion, deletionWithoutKubelet
  }

  private func end(by end: End) throws {
    switch end {
    case .exit: try node.exit(code: 0)
    case .deletion: try node.cluster.delete(Pod.self, "web", gracePeriodSeconds: 30)
    case .forcedDeletion: try node.cluster.delete(Pod.self, "web", gracePeriodSeconds: 0)
    case .deletionWithoutKubelet:
      try node.restart { try node.cluster.delete(Pod.self, "web", gracePeriodSeconds: 0) }
    }
    try node.advance(0)
  }

  @Test(arguments: End.allCases)
  func `a claim is unprepared only after its pod's sandbox has stopped`(cause: End) throws {
    try add()
    node.machine.runtime.errors["stopSandbox"] = ("the network plugin is away", nil)

    try end(by: cause)
    #expect(node.takeCalls().contains("stopSandbox") && calls == ["prepare one"])
    node.machine.runtime.errors = [:]
    try node.advance(2)

    #expect(calls == ["prepare one", "unprepare one"])
  }

  @Test(arguments: [End.exit, .deletion, .forcedDeletion])
  func `while its driver fails, an ended pod loses its sandbox and keeps its volumes`(cause: End) throws {
    try add()
    node.machine.driver.failing = [.unprepare]

    try end(by: cause)
    #expect(node.takeCalls().last == "stopSandbox")
    node.machine.driver.failing = []
    try node.advance(1)

    #expect(node.takeCalls().first == "tearDownVolumes")
  }

  @Test func `a pod whose sandbox stops before it is terminal keeps showing its address`() throws {
    try add()
    let (uid, address) = (try node.pod().uid, try node.pod().status.podIP)
    node.machine.driver.failing = [.unprepare]
    try node.exit(code: 0)

    try node.restart { node.machine.runtime.pods[uid]?.state.sandbox?.addresses = [] }
    node.machine.driver.failing = []
    try node.advance(1)

    let status = try node.pod().status
    #expect(status.phase == .succeeded && status.podIP == address && !address.isEmpty)
    #expect(calls == ["prepare one", "unprepare one"])
  }

  @Test func `a pod that ends before any status is written still gets its address shown`() throws {
    node.cluster.intercept = { $0.subresource == "status" ? APIStatus.cancelled : nil }
    try add()
    try node.exit(code: 0)
    let uid = try node.pod().uid
    var state = try #require(node.machine.runtime.pods[uid]?.state)
    let address = try #require(state.sandbox?.addresses.first)

    state.sandbox?.addresses = []
    node.machine.runtime.pods[uid]?.state = state
    try node.deliver(.runtimeChanged(podUID: uid, state))
    node.cluster.intercept = nil
    try node.advance(30)

    let status = try node.pod().status
    #expect(status.phase == .succeeded && status.podIP == address.text)
  }

  @Test func `a claim is prepared only after its pod's volumes are set up`() throws {
    node.machine.runtime.errors["setUpVolumes"] = ("the disk is away", nil)
    try add()
    #expect(calls.isEmpty)

    node.machine.runtime.errors = [:]
    try node.advance(5)

    #expect(try node.pod().isReady && calls == ["prepare one"])
  }

  @Test func `a pod may not use a claim that is not reserved for it`() throws {
    try add(isReserved: false)

    #expect(calls.isEmpty && created.isEmpty && hasWarned("is not allowed to use ResourceClaim gpu"))
  }

  @Test func `a claim stands in for an extended resource whose device plugin has no healthy device`() throws {
    let list = DeviceList(["old": .init(isHealthy: false)])
    try node.deliver(.devices(.listed(resource: "x.io/gpu", list, hasPreferences: false)))
    try node.cluster.apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: web}
      spec:
        automountServiceAccountToken: false
        containers: [{name: main, image: app, imagePullPolicy: IfNotPresent, resources: {limits: {x.io/gpu: 1}}}]
      status:
        extendedResourceClaimStatus:
          resourceClaimName: gpu
          requestMappings: [{containerName: main, resourceName: x.io/gpu, requestName: b}]
      """)
    var claim = ResourceClaim()
    (claim.metadata.namespace, claim.metadata.name, claim.metadata.uid) = ("default", "gpu", "one")
    claim.status.allocation = .with { $0.devices.results = [.with { $0.driver = "x.io" }] }
    node.machine.driver.claims["gpu"] = claim.reserved(for: try node.pod())

    try node.cluster.bind("web", to: "node-1")
    try node.advance(0)

    #expect(try node.pod().isReady && created == [["x.io/gpu=b"]])
  }

  @Test func `a pod waits for its driver, the checkpoint, and a call that succeeds`() throws {
    try node.deliver(.claims(.drivers([])))
    node.machine.driver.diskError = "the disk is full"
    try add()
    #expect(hasWarned("DRA driver x.io is not registered"))

    try node.deliver(.claims(.drivers(["x.io"])))
    #expect(calls.isEmpty && hasWarned("the disk is full"))
    (node.machine.driver.diskError, node.machine.driver.failing) = (nil, [.prepare])
    try node.advance(1)
    #expect(created.isEmpty && hasWarned("busy"))
    node.machine.driver.failing = []
    try node.advance(2)

    #expect(try node.pod().isReady)
  }

  @Test func `after a restart of the kubelet, a container gets its devices without the driver`() throws {
    try add()

    try node.restart { node.machine.driver.names = [] }
    try node.exit(code: 1)
    try node.advance(20)

    #expect(created == [["x.io/gpu=a"]] && calls == ["prepare one"])
  }

  @Test func `after a restart of the kubelet, a running pod's claim without devices stays prepared`() throws {
    node.machine.driver.deviceNames = []
    try add()

    try node.restart { node.machine.driver.failing = [.prepare] }
    try node.exit(code: 1)
    try node.advance(20)

    #expect(created.count == 1 && node.machine.calls.allSatisfy { $0.devices.problem == nil })
    #expect(!hasWarned("busy"))
  }

  @Test(arguments: [true, false])
  func `after the loss of the checkpoint, only a container that names a claim waits`(namesClaim: Bool) throws
  {
    try add(request: namesClaim ? "a" : nil)

    try node.restart {
      (node.machine.driver.checkpoint, node.machine.driver.failing) = (ClaimCheckpoint(), [.prepare])
    }
    try node.exit(code: 1)
    try node.advance(20)

    let creation = try #require(node.machine.calls.first { $0.name == "createContainer" })
    #expect((creation.devices.problem != nil) == namesClaim)
  }

  @Test func `a restart does not end the recovery from a lost checkpoint`() throws {
    try add()
    try node.restart {
      (node.machine.driver.checkpoint, node.machine.driver.failing) = (ClaimCheckpoint(), [.prepare])
    }

    try node.restart { node.machine.driver.failing = [] }
    try node.restart()

    #expect(calls == ["prepare one", "prepare one"])
  }

  @Test(arguments: [true, false])
  func `a claim is prepared again after a reboot, or the loss of the checkpoint`(isReboot: Bool) throws {
    try add()

    try node.restart {
      if isReboot {
        node.machine.runtime.pods = [:]
      } else {
        node.machine.driver.checkpoint = ClaimCheckpoint()
      }
    }

    #expect(calls == ["prepare one", "prepare one"])
  }

  @Test(arguments: ["one", "two"])
  func `after a forced deletion, the claim is unprepared before the next pod gets it`(uid: String) throws {
    try add()
    node.machine.driver.failing = [.unprepare]
    try node.cluster.delete(Pod.self, "web", gracePeriodSeconds: 0)

    try add(claimUID: uid)
    #expect(try node.pod().status.phase == .pending)
    node.machine.driver.failing = []
    try node.advance(5)

    #expect(try node.pod().isReady && calls == ["prepare one", "unprepare one", "prepare \(uid)"])
  }

  @Test func `a checkpoint in upstream's format is read, and the claim of its lost pod is unprepared`() throws
  {
    let data = """
      {"kind":"DRACheckpoint","apiVersion":"checkpoint.dra.kubelet.k8s.io/v1","ClaimInfoStateList":[\
      {"ClaimUID":"old","ClaimName":"gpu","Namespace":"default","PodUIDs":{"lost":{}},"DriverState":{\
      "x.io":{"Devices":[{"PoolName":"p","DeviceName":"a","ShareID":null,"RequestNames":["a"],\
      "CDIDeviceIDs":["x.io/gpu=a"]}]}}}]}
      """
    #expect(ClaimCheckpoint(["Data": .string(data), "Checksum": 1]) == nil)
    let checkpoint = try #require(ClaimCheckpoint(["Data": .string(data), "Checksum": 3_089_884_795]))

    try node.restart { node.machine.driver.checkpoint = checkpoint }

    #expect(checkpoint.records.first?.devices["x.io"]?.first?.cdiNames == ["x.io/gpu=a"])
    #expect(calls == ["unprepare old"])
  }
}
