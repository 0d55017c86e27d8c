import InMemoryCluster
import KubeTypes
import ResourceClaims

extension InMemoryCluster {
  /// Creates two nodes, a scheduler, the claim controller, and the class `any` for the devices of the driver `x.io`.
  static func withDevices() throws -> InMemoryCluster {
    let cluster = try withScheduler(nodes: 2)
    cluster.start([ResourceClaimController()])
    try cluster.add("DeviceClass", "any", "selectors: [{cel: {expression: \"device.driver == 'x.io'\"}}]")
    return cluster
  }

  func add(_ kind: String, _ name: String, _ spec: String) throws {
    try apply("{apiVersion: resource.k8s.io/v1, kind: \(kind), metadata: {name: \(name)}, spec: {\(spec)}}")
  }

  /// Publishes devices in the node's own pool.
  func publish(
    _ devices: String, on node: String = "n1", slice: Int = 1, of count: Int = 1, generation: Int = 1
  ) throws {
    let pool = "{name: \(node), generation: \(generation), resourceSliceCount: \(count)}"
    try add(
      "ResourceSlice", "\(node)-\(slice)",
      "driver: x.io, nodeName: \(node), pool: \(pool), devices: [\(devices)]")
  }

  /// Creates or changes a rule with the taint `broken`.
  func taint(_ selector: String, effect: String, rule: String = "rule") throws {
    try apply(
      """
      apiVersion: resource.k8s.io/v1beta2
      kind: DeviceTaintRule
      metadata: {name: \(rule)}
      spec: {deviceSelector: \(selector), taint: {key: broken, effect: \(effect)}}
      """)
  }

  /// Adds a claim and a pod of one name, and returns the pod's node or else why it has none.
  func claim(_ name: String, _ requests: String = request("r"), more: String = "") throws -> String {
    try add("ResourceClaim", name, "devices: {requests: [\(requests)], \(more)}")
    return try schedule(name, spec: "resourceClaims: [{name: c, resourceClaimName: \(name)}]")
  }

  /// Each as `REQUEST=DEVICE`.
  func devices(of claim: String) -> [String] {
    get(ResourceClaim.self, claim)?.status.allocation?.devices.results.map { "\($0.request)=\($0.device)" }
      ?? []
  }
}

func request(_ name: String, _ fields: String = "", where expression: String = "true") -> String {
  "{name: \(name), exactly: {deviceClassName: any, selectors: [{cel: {expression: \"\(expression)\"}}], \(fields)}}"
}
