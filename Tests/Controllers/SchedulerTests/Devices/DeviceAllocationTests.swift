import InMemoryCluster
import KubeTypes
import Testing

@Suite struct DeviceAllocationTests {
  private let cluster: InMemoryCluster

  init() throws { cluster = try .withDevices() }

  @Test(arguments: [
    "device.attributes['x.io'].model == 'big'", "has(device.attributes['other.io'].fast)",
    "device.capacity['x.io'].memory.compareTo(quantity('2Gi')) >= 0",
    "'other.io' in device.attributes",
    "cel.bind(a, device.attributes['x.io'], a.firmware.isGreaterThan(semver('1.9.0')))",
  ])
  func `a selector reads attributes and capacities`(expression: String) throws {
    try cluster.publish(
      """
      {name: a, attributes: {model: {string: small}, firmware: {version: 1.2.0}}, capacity: {memory: {value: 1Gi}}},
      {name: b, attributes: {model: {string: big}, firmware: {version: 1.10.0}, other.io/fast: {bool: true}},
        capacity: {memory: {value: 2Gi}}}
      """)

    #expect(try cluster.claim("one", request("r", where: expression)) == "n1")
    #expect(cluster.devices(of: "one") == ["r=b"])
  }

  @Test func `a selector that fails on one node keeps the pod off all`() throws {
    try cluster.publish("{name: a, attributes: {fast: {bool: true}}}")
    try cluster.publish("{name: a}", on: "n2")

    let outcome = try cluster.claim("one", request("r", where: "device.attributes['x.io'].fast"))

    #expect(outcome.hasSuffix("claim default/one: selector #0: CEL runtime error: no such key: fast"))
  }

  @Test(arguments: [("matchAttribute", ["r=b", "s=c"]), ("distinctAttribute", ["r=a", "s=b"])])
  func `devices meet the claim's constraint`(kind: String, expected: [String]) throws {
    let devices = zip(["a", "b", "c"], [0, 1, 1]).map { "{name: \($0), attributes: {numa: {int: \($1)}}}" }
    try cluster.publish("{name: bare}, " + devices.joined(separator: ","))

    _ = try cluster.claim(
      "one", "\(request("r")), \(request("s"))", more: "constraints: [{\(kind): x.io/numa}]")

    #expect(cluster.devices(of: "one") == expected)
  }

  @Test func `a prioritized list gets the node of its first entry, and only that entry's configuration`()
    throws
  {
    try cluster.publish("{name: a}")
    try cluster.publish("{name: a}, {name: b}", on: "n2")
    try cluster.addPod("load", cpu: "200m", spec: "nodeName: n2")
    let list =
      "{name: r, firstAvailable: [{name: two, deviceClassName: any, count: 2}, {name: one, deviceClassName: any}]}"
    let config = ["r/one", "r/two", "r"].map {
      "{requests: [\($0)], opaque: {driver: x.io, parameters: {a: 1}}}"
    }

    let nodes = try ["one", "two"].map {
      try cluster.claim($0, list, more: "config: [\(config.joined(separator: ","))]")
    }

    #expect(nodes == ["n2", "n1"])
    #expect(
      cluster.devices(of: "one") == ["r/two=a", "r/two=b"] && cluster.devices(of: "two") == ["r/one=a"])
    let allocation = cluster.get(ResourceClaim.self, "one")?.status.allocation
    #expect(allocation?.devices.config.map(\.requests) == [["r/two"], ["r"]])
  }

  @Test func `admin access gets devices that are in use, and leaves the others free`() throws {
    try cluster.patch(
      Namespace.self, "default", "metadata: {labels: {resource.kubernetes.io/admin-access: 'true'}}")
    try cluster.publish("{name: a}, {name: b}")
    _ = try cluster.claim("one")

    _ = try cluster.claim("all", request("r", "allocationMode: All"))
    _ = try cluster.claim("admin", request("r", "allocationMode: All, adminAccess: true"))
    _ = try cluster.claim("two")

    #expect(["all", "admin", "two"].map(cluster.devices) == [[], ["r=a", "r=b"], ["r=b"]])
  }

  @Test func `a pool is used once its newest generation is complete and valid`() throws {
    try cluster.publish("{name: old}")
    try cluster.publish("{name: a}", slice: 2, of: 2, generation: 2)
    #expect(try cluster.claim("one").contains("2 cannot allocate all claims"))

    try cluster.publish("{name: a}", slice: 3, of: 2, generation: 2)
    #expect(try cluster.outcome("one").contains("1 invalid resource pools"))
    try cluster.publish("{name: b}", slice: 3, of: 2, generation: 2)

    #expect(try cluster.outcome("one") == "n1" && cluster.devices(of: "one") == ["r=a"])
  }

  @Test func `partitions and devices with binding conditions are skipped, and a taint needs a toleration`()
    throws
  {
    try cluster.publish(
      """
      {name: a, consumesCounters: [{counterSet: s, counters: {c: {value: '1'}}}]},
      {name: b, bindingConditions: [up], bindingFailureConditions: [down]},
      {name: c, taints: [{key: hot, effect: NoSchedule}]}
      """)

    _ = try cluster.claim("one")
    _ = try cluster.claim("two", request("r", "tolerations: [{key: hot, operator: Exists}]"))

    #expect(["one", "two"].map(cluster.devices) == [[], ["r=c"]])
    #expect(cluster.logs.contains { $0.contains("2 devices of ResourceSlice n1-1 will not be allocated") })
  }

  @Test func `a pod is told of skipped devices only while they match its claim`() throws {
    try cluster.publish("{name: a, consumesCounters: [{counterSet: s, counters: {c: {value: '1'}}}]}")
    let cause = "1 node(s) had matching devices that need partitioning"

    let outcome = try cluster.claim("one")
    #expect(outcome.contains(cause) && outcome.contains("2 cannot allocate all claims"))
    #expect(try !cluster.claim("two", request("r", where: "false")).contains(cause))

    try cluster.publish("{name: a, taints: [{key: hot, effect: NoSchedule}]}")
    #expect(try !cluster.outcome("one").contains(cause))
  }

  @Test(arguments: [
    (request("r", "count: 32"), "2 cannot allocate all claims"),
    (request("r", "count: 16") + "," + request("s", where: "false"), "2 cannot allocate all claims"),
    (request("r", "count: 16") + "," + request("s", "count: 16"), "2 cannot allocate all claims"),
    ((1...32).map { request("r\($0)") }.joined(separator: ","), "2 cannot allocate all claims"),
    (request("r", "count: 9223372036854775807"), "exceeds the claim limit of 32"),
    (request("r", "capacity: {requests: {memory: 1Gi}}"), "lacks DRAConsumableCapacity"),
    ("{name: r, exactly: {deviceClassName: none}}", "request r: device class none does not exist"),
  ])
  func `a claim that 31 devices cannot meet says why`(requests: String, reason: String) throws {
    try cluster.publish((1...31).map { "{name: d\($0)}" }.joined(separator: ","))

    #expect(try cluster.claim("one", requests).contains(reason))
  }

  @Test func `spare devices of another kind do not hide that a node has too few`() throws {
    try cluster.publish(
      (1...20).map { "{name: d\($0), attributes: {rank: {int: \($0)}}}" }.joined(separator: ","))
    let scarce = (1...11).map { request("r\($0)", where: "device.attributes['x.io'].rank <= 10") }

    let outcome = try cluster.claim("one", (scarce + [request("t")]).joined(separator: ","))

    #expect(outcome.contains("2 cannot allocate all claims"))
  }

  @Test func `a request leaves the only device that suits a later one`() throws {
    try cluster.publish("{name: a, attributes: {fast: {bool: true}}}, {name: b}")

    _ = try cluster.claim(
      "one", request("r") + "," + request("s", where: "has(device.attributes['x.io'].fast)"))

    #expect(cluster.devices(of: "one") == ["r=b", "s=a"])
  }
}
