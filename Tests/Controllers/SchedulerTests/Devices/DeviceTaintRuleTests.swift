import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import ResourceClaims
import Testing

@testable import Scheduler

@Suite struct DeviceTaintRuleTests {
  private let cluster: InMemoryCluster

  init() throws { cluster = try .withDevices() }

  @Test(arguments: [
    ("{device: a}", "NoSchedule", ["r=b"]), ("{driver: x.io, pool: n1, device: a}", "NoExecute", ["r=b"]),
    ("{driver: x.io}", "NoSchedule", []), ("{}", "NoSchedule", []), ("{}", "None", ["r=a"]),
    ("{driver: y.io, device: a}", "NoSchedule", ["r=a"]), ("{pool: n2}", "NoSchedule", ["r=a"]),
  ])
  func `a rule keeps claims off the devices that it selects`(
    selector: String, effect: String, expected: [String]
  )
    throws
  {
    try cluster.publish("{name: a}, {name: b}")
    try cluster.taint(selector, effect: effect)

    _ = try cluster.claim("one")

    #expect(cluster.devices(of: "one") == expected)
  }

  @Test func `a rule holds for a later slice, unless the claim tolerates it, and until it is deleted`() throws
  {
    try cluster.taint("{pool: n1}", effect: "NoSchedule")
    try cluster.settle()
    try cluster.publish("{name: a}, {name: b}")
    #expect(try cluster.claim("one").contains("cannot allocate all claims"))
    #expect(try cluster.claim("two", request("r", "tolerations: [{key: broken, operator: Exists}]")) == "n1")

    try cluster.delete(DeviceTaintRule.self, "rule", in: "")

    #expect(try cluster.outcome("one") == "n1")
  }

  @Test(arguments: [(403, true), (404, true), (503, false)])
  func `pods with claims wait for the rules, unless the server refuses them`(code: Int, goesOn: Bool) {
    var scheduler = Scheduler(seed: 1)
    let time = ComponentTime(now: Timestamp(seconds: 1000), uptime: .zero)
    for feed in Feed.allCases where feed != .deviceTaintRules {
      _ = scheduler.handle(.watch(feed.id, .replace([], resourceVersion: "1")), at: time)
    }
    #expect(!scheduler.cluster.devices.isSynced && scheduler.unreadyReasons.isEmpty)

    let failure = APIStatus(code: code, reason: "", message: "no")
    _ = scheduler.handle(.watch(Feed.deviceTaintRules.id, .disconnected(failure)), at: time)

    #expect(scheduler.cluster.devices.isSynced == goesOn)
  }
}
