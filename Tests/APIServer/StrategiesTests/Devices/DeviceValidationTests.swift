import KubeObject
import Testing

@Suite struct DeviceValidationTests {
  private let claim = WriteFixture("ResourceClaim", group: "resource.k8s.io")
  private let slice = WriteFixture("ResourceSlice", group: "resource.k8s.io")
  private let spec = "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: c}}]}}"
  private let device = "driver: d.io, pool: p, device: d"

  private static func shared(_ policy: String) -> String {
    "allowMultipleAllocations: true, capacity: {m: {value: 8Gi, requestPolicy: {\(policy)}}}"
  }

  private static let devices: [(String, [String])] = [
    ("attributes: {v: {version: 1.2.3-rc.1+b}, d.io/s: {string: s}}, taints: [{key: k, effect: None}]", []),
    ("attributes: {v: {version: '1.02.3'}}", [".attributes[v].version Invalid"]),
    ("attributes: {v: {int: 1, bool: true}}", [".attributes[v] Invalid"]),
    ("taints: [{key: k, effect: PreferNoSchedule}]", [".taints[0].effect NotSupported"]),
    ("bindingConditions: [a], bindingFailureConditions: [b]", []),
    ("bindingConditions: [a]", [".bindingFailureConditions Invalid"]),
    ("consumesCounters: [{counterSet: s}]", [".consumesCounters[0].counters Required"]),
    ("nodeName: m", [" Invalid"]),
    ("capacity: {m: {value: 1, requestPolicy: {}}}", [".capacity[m].requestPolicy Forbidden"]),
    (shared("default: 2Gi, validRange: {min: 1Gi, step: 1Gi}"), []),
    (shared("default: '1073741824', validValues: [1Gi, 2Gi]"), []),
    (shared("default: 3Gi, validValues: [1Gi, 2Gi]"), [".capacity[m].requestPolicy.validValues Invalid"]),
    (
      shared("default: 2Gi, validRange: {min: 1Gi, step: 2Gi}"),
      [".capacity[m].requestPolicy.validRange.step Invalid"]
    ),
    (
      shared("default: 1Gi, validRange: {min: 1Gi, step: 0}"),
      [".capacity[m].requestPolicy.validRange.step Invalid"]
    ),
  ]

  private func published(_ fields: String) -> String {
    "spec: {driver: d.io, pool: {name: p, resourceSliceCount: 1}, allNodes: true, \(fields)}"
  }

  @Test(arguments: devices)
  func `a slice's devices are validated`(fields: String, expected: [String]) throws {
    let outcome = try slice.create(published("devices: [{name: d, \(fields)}]"))

    #expect(outcome.causes == expected.map { "spec.devices[0]" + $0 })
  }

  @Test func `a slice has devices or counters, not both`() throws {
    let counters = "sharedCounters: [{name: s, counters: {m: {value: 1}}}]"

    #expect(try slice.create(published(counters)).causes == [])
    #expect(try slice.create(published(counters + ", devices: [{name: d}]")).causes == ["spec Invalid"])
  }

  @Test(arguments: [
    ("constraints: [{requests: [r/s], distinctAttribute: d.io/a}]", []),
    (
      "constraints: [{requests: [r/x], matchAttribute: d.io/a}]",
      ["spec.devices.constraints[0].requests[0] Invalid"]
    ),
    ("constraints: [{matchAttribute: a}]", ["spec.devices.constraints[0].matchAttribute Invalid"]),
    ("config: [{opaque: {driver: d.io}}]", ["spec.devices.config[0].opaque.parameters Required"]),
  ])
  func `a claim refers to its own requests`(fields: String, expected: [String]) throws {
    let requests = "requests: [{name: r, firstAvailable: [{name: s, deviceClassName: c}]}]"

    #expect(try claim.create("spec: {devices: {\(requests), \(fields)}}").causes == expected)
  }

  @Test(arguments: [("a.io/gpu", true), ("gpu", false), ("kubernetes.io/gpu", false)])
  func `a class may stand for an extended resource`(name: String, isValid: Bool) throws {
    let outcome = try WriteFixture("DeviceClass", group: "resource.k8s.io").create(
      "spec: {extendedResourceName: \(name)}")

    #expect(outcome.errors.isEmpty == isValid)
  }

  private static let selectors: [(String, String?)] = [
    ("cel.bind(a, device.attributes['d.io'], a.model.contains(device.driver) && a.fast)", nil),
    ("device.capacity['d.io'].memory.isGreaterThan(quantity('1Gi'))", nil),
    ("device.attributes['d.io'].fast", nil),
    ("", "Invalid"), ("device.driver", "Invalid"), ("device.model == 'a'", "Invalid"),
    ("device.driver.find('(') == ''", "Invalid"),
    ("lists.range(2000).all(a, lists.range(2000).all(b, a != b))", "Forbidden"),
  ]

  @Test(arguments: selectors)
  func `a selector must be a cheap condition on the device`(expression: String, reason: String?) throws {
    let exactly = "{deviceClassName: c, selectors: [{cel: {expression: \"\(expression)\"}}]}"

    let outcome = try claim.create("spec: {devices: {requests: [{name: r, exactly: \(exactly)}]}}")

    let path = "spec.devices.requests[0].exactly.selectors[0].cel.expression "
    #expect(outcome.causes.first == reason.map { path + $0 })
  }

  @Test func `a class that was stored with an invalid selector can be updated`() throws {
    let classes = WriteFixture("DeviceClass", group: "resource.k8s.io")
    let stored = "spec: {selectors: [{cel: {expression: nothing}}]}"

    #expect(try classes.update(stored, "spec: {extendedResourceName: a.io/gpu}").causes == [])
    #expect(try classes.update(stored, "spec: {selectors: [{cel: {expression: other}}]}").causes.count == 1)
  }

  @Test func `a device has a status only while it is allocated`() throws {
    let allocation = "allocation: {devices: {results: [{request: r, \(device)}]}}"
    let reported = "devices: [{\(device), networkData: {ips: [10.0.0.1/24]}}]"
    let stored = "\(spec), status: {\(allocation), \(reported)}"

    let early = try claim.update(spec, "status: {\(reported)}", subresource: "status")
    let allocated = try claim.update(spec, "status: {\(allocation), \(reported)}", subresource: "status")
    let moved = try claim.update(stored, "status: {allocation: {devices: null}}", subresource: "status")
    let released = try claim.update(stored, "status: {allocation: null}", subresource: "status")

    #expect(early.causes == ["status.devices[0] Invalid"])
    #expect(allocated.causes == [])
    #expect(moved.causes == ["status.allocation Invalid"])
    #expect(released.causes == [])
    #expect(released.object["status"] == [:])
  }
}
