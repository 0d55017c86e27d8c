import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeSchema
import KubeTypes
import ResourceClaims
import Testing

/// The devices `a` and `b` on `n1`. No kubelet runs, so an evicted pod stays with its deletion timestamp.
@Suite struct DeviceEvictionTests {
  private let cluster: InMemoryCluster
  private let evictor: HostedProcess

  init() throws {
    cluster = try .withDevices()
    evictor = cluster.start([DeviceTaintEvictionController()], name: "evictor")
    try cluster.publish("{name: a}, {name: b}")
  }

  private var evicted: [String] { cluster.list(Pod.self).filter(\.isDeleting).map(\.name) }

  private func takeMessages() -> [String] {
    cluster.takeEvents().filter { $0.reason == "DeviceTaintManagerEviction" }.map(\.message)
  }

  private func progress() throws -> String {
    let rule = try cluster.send(.get(DeviceTaintRule.resource, ObjectKey(name: "rule")))
    let condition = try #require(rule.array(at: "status", "conditions").first)
    return ["type", "status", "reason", "message"].map { condition.string(at: $0) }.joined(separator: " ")
  }

  private func claim(_ name: String, tolerating tolerations: String...) throws {
    let list = tolerations.map { "{operator: Exists, \($0)}" }.joined(separator: ",")
    #expect(try cluster.claim(name, request("r", "tolerations: [\(list)]")) == "n1")
  }

  @Test func `a taint in a slice evicts only the pod of that device`() throws {
    for name in ["one", "two"] { try claim(name) }

    try cluster.publish(
      "{name: a, taints: [{key: hot, effect: NoExecute}]}, {name: b, taints: [{key: hot, effect: NoSchedule}]}"
    )
    try cluster.settle()

    #expect(evicted == ["one"] && takeMessages() == ["Marking for deletion"])
    let condition = cluster.get(Pod.self, "one")?.status.condition("DisruptionTarget")
    #expect(condition?.status == .true && condition?.reason == "DeletionByDeviceTaintManager")
  }

  @Test func `a taint in an outdated slice evicts nothing`() throws {
    try claim("one")
    try cluster.publish("{name: a}", slice: 2, generation: 2)

    try cluster.publish("{name: a, taints: [{key: hot, effect: NoExecute}]}")
    try cluster.settle()

    #expect(evicted == [])
  }

  @Test(arguments: [
    ("{device: b}", "NoExecute", ["two"]), ("{}", "NoExecute", ["one", "two"]), ("null", "NoExecute", []),
    ("{pool: n2}", "NoExecute", []), ("{}", "NoSchedule", []), ("{}", "None", []),
  ])
  func `a rule evicts the pods of the devices that it selects`(
    selector: String, effect: String, expected: [String]
  )
    throws
  {
    for name in ["one", "two"] { try claim(name) }

    try cluster.taint(selector, effect: effect)
    try cluster.settle()

    #expect(evicted == expected)
  }

  @Test(arguments: [
    ("effect: NoExecute", false), ("effect: NoExecute, tolerationSeconds: 9223372036854775807", false),
    ("effect: NoExecute, tolerationSeconds: -1", true), ("effect: NoExecute, key: other", true),
    ("effect: NoSchedule", true), ("key: broken", true),
  ])
  func `only a toleration of the taint that names NoExecute keeps a pod`(toleration: String, isEvicted: Bool)
    throws
  {
    try claim("one", tolerating: toleration)

    try cluster.taint("{}", effect: "NoExecute")
    try cluster.advance(by: .seconds(60))

    #expect(evicted.isEmpty != isEvicted)
  }

  @Test func `the shortest toleration counts from the taint's time, also across a restart`() throws {
    try claim(
      "one", tolerating: "effect: NoExecute, tolerationSeconds: 90",
      "effect: NoExecute, tolerationSeconds: 60")
    try claim("two", tolerating: "effect: NoExecute, tolerationSeconds: 1", "effect: NoExecute")
    try cluster.taint("{}", effect: "NoExecute")
    try cluster.advance(by: .seconds(30))

    evictor.restart()
    try cluster.advance(by: .seconds(28))
    #expect(evicted == [])
    #expect(
      try progress()
        == "EvictionInProgress True PodsPendingEviction 1 pod needs to be evicted in 1 namespace.")
    try cluster.advance(by: .seconds(3))
    #expect(evicted == ["one"])

    try cluster.advance(by: .seconds(20))
    #expect(
      try progress() == "EvictionInProgress False Completed 1 pod evicted since starting the controller.")
  }

  @Test func `a toleration counts from the change of a rule's effect, and not from its creation`() throws {
    try claim("one", tolerating: "effect: NoExecute, tolerationSeconds: 60")
    try cluster.taint("{}", effect: "None")
    try cluster.advance(by: .seconds(100))

    try cluster.patch(DeviceTaintRule.self, "rule", in: "", "spec: {taint: {effect: NoExecute}}")
    try cluster.advance(by: .seconds(58))
    #expect(evicted == [])
    try cluster.advance(by: .seconds(3))

    #expect(evicted == ["one"])
  }

  @Test(arguments: [0, 120])
  func `a rule that is deleted in time evicts nothing, even if the watch lags`(lag: Int) throws {
    try claim("one", tolerating: "effect: NoExecute, tolerationSeconds: 60")
    try cluster.taint("{}", effect: "NoExecute")
    try cluster.advance(by: .seconds(30))

    evictor.delayWatches(of: DeviceTaintRule.resource, by: .seconds(lag), for: .seconds(1))
    try cluster.delete(DeviceTaintRule.self, "rule", in: "")
    try cluster.advance(by: .seconds(200))

    #expect(evicted == [] && takeMessages() == ["Cancelling deletion"])
  }

  @Test func `a rule without an effect says what it would evict`() throws {
    try claim("one")

    try cluster.taint("{driver: x.io}", effect: "None")
    try cluster.settle()

    let counts =
      "2 published devices selected. 1 allocated device selected. 1 pod would be evicted in 1 namespace"
    #expect(
      try progress().hasPrefix("EvictionInProgress False NoEffect \(counts) if the effect was NoExecute."))
  }

  @Test func `slices evict although the rules cannot be read`() throws {
    try claim("one")
    evictor.loseLeadership()
    try cluster.settle()
    cluster.intercept = {
      $0.resource == DeviceTaintRule.resource && !$0.isWrite
        ? APIStatus(code: 403, reason: "", message: "no") : nil
    }
    try cluster.taint("{}", effect: "NoSchedule")

    evictor.becomeLeader()
    try cluster.publish("{name: a, taints: [{key: hot, effect: NoExecute}]}")
    try cluster.advance(by: .seconds(1))

    #expect(evicted == ["one"])
  }
}
