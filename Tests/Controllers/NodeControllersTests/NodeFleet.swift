import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes

@testable import NodeControllers

/// A cluster with the node controllers, and kubelets that do nothing but renew their Leases.
final class NodeFleet {
  let cluster: InMemoryCluster
  /// The nodes whose heartbeats do not arrive.
  var silent: Set<String> = []

  var manager: HostedProcess { cluster.process("controller-manager")! }

  /// Each node `n0`, `n1` and so on has one ready pod `p0`, `p1` and so on.
  init(
    nodes: Int, leaseSeconds: Int = 4, tolerationSeconds: Int = 10, zone: (Int) -> String = { _ in "a" },
    settings: NodeControllerSet.Settings = .init()
  ) throws {
    cluster = try InMemoryCluster()
    for index in 0..<nodes {
      try cluster.addNode("n\(index)", labels: ["topology.kubernetes.io/zone": zone(index)])
      try addPod("p\(index)", on: "n\(index)", tolerationSeconds: tolerationSeconds)
      renew("n\(index)", leaseSeconds: leaseSeconds)
    }
    cluster.start(NodeControllerSet.all(settings))
    try cluster.advance(by: .milliseconds(1100))
    cluster.takeWrites()
    cluster.takeEvents()
  }

  func addPod(_ name: String, on node: String, tolerationSeconds: Int = 10) throws {
    try cluster.apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: \(name)}
      spec:
        nodeName: \(node)
        containers: [{name: c, image: i}]
        tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: \(tolerationSeconds)}]
      """)
    try cluster.setReady(name)
  }

  private func renew(_ node: String, leaseSeconds: Int) {
    if !silent.contains(node) && cluster.isControlPlaneUp {
      // The node's clock is a day behind.
      let lease = Lease.with {
        $0.metadata.namespace = "kube-node-lease"
        $0.metadata.name = node
        $0.spec.leaseDurationSeconds = leaseSeconds
        $0.spec.renewTime = cluster.now.adding(seconds: -86_400)
      }
      do { try cluster.apply(object: lease.json) } catch { cluster.fail(error.message) }
    }
    cluster.schedule(after: .seconds(leaseSeconds) / 4) { [weak self] in
      self?.renew(node, leaseSeconds: leaseSeconds)
    }
  }

  func advance(_ seconds: Double) throws { try cluster.advance(by: .seconds(seconds)) }

  /// Posts a condition as the node's kubelet does.
  func post(_ type: String, _ status: String, on node: String) throws {
    try cluster.patch(
      Node.self, node, subresource: "status", "status: {conditions: [{type: \(type), status: '\(status)'}]}")
    try cluster.advance(by: .zero)
  }

  func readiness(of node: String) -> NodeReadiness {
    NodeReadiness(cluster.get(Node.self, node)?.readyCondition)
  }

  /// For example `unreachable:NoExecute`.
  func taints(of node: String) -> [String] {
    let taints = cluster.get(Node.self, node)?.spec.taints ?? []
    return taints.map { "\($0.key.split(separator: "/").last ?? ""):\($0.effect)" }.sorted()
  }

  var evictingNodes: [String] {
    cluster.list(Node.self).filter { $0.spec.taints.contains(where: ConditionTaints.isEvicting) }.map(\.name)
  }

  var evictedPods: [String] { cluster.list(Pod.self).filter(\.isDeleting).map(\.name) }
}
