import CloudController
import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes

extension InMemoryCluster {
  /// Runs with the role of the cloud controller manager.
  @discardableResult
  func startCloud(_ name: String = "cloud", pool: String, api: String? = nil) throws -> HostedProcess {
    var pool = try AddressPool(pool)
    if let address = api.flatMap({ IPAddress($0) }) { pool = pool.excluding(address) }
    let reconcilers = CloudControllerSet.all(LinuxHostProvider(pool: pool))
    return start(name, as: .cloudControllerManager) { ControllerManager(reconcilers: reconcilers, seed: 1) }
  }

  /// Adds the ready node `node-NUMBER`, on which `tern node-network` has done its work.
  func addHost(_ number: Int) throws {
    let (name, range) = ("node-\(number)", "10.244.\(number).0/24")
    try addNode(name)
    try patch(
      Node.self, name,
      "{metadata: {annotations: {tern.dev/configured-pod-cidrs: \(range)}}, spec: {podCIDR: \(range)}}")
    try patch(
      Node.self, name, subresource: "status",
      "status: {addresses: [{type: InternalIP, address: 192.0.2.\(number)}]}")
  }

  func setReady(_ name: String, _ status: String) throws {
    try patch(
      Node.self, name, subresource: "status", "status: {conditions: [{type: Ready, status: '\(status)'}]}")
    try settle()
  }

  func addService(_ name: String, _ spec: String = "") throws {
    try apply(
      "{apiVersion: v1, kind: Service, metadata: {name: \(name)}, spec: {type: LoadBalancer, ports: [{port: 80}], \(spec)}}"
    )
  }
}
