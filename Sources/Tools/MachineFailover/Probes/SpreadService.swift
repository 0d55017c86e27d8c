import Host
import HostNetworking
import KubeClient
import KubeObject
import KubeTypes

/// A LoadBalancer Service with a pod on each node. A cluster of `tern up` with real nodes always has a pool.
struct SpreadService: Sendable {
  let namespace: ProbeNamespace
  let replicas: Int
  let address: String
  /// The node that has the address.
  let holder: String
  let nodePort: Int
  /// How long the cluster lets its pods stay on a node that is not ready.
  let evictionDelay: Duration

  /// Returns when each of the nodes has a ready pod, and one has the address.
  static func create(in namespace: ProbeNamespace, on nodes: [String]) async throws -> SpreadService {
    var manifest = ServiceTraffic.service
    manifest.set("spec", "type", to: "LoadBalancer")
    try await namespace.create(manifest, in: namespace.path("services"))
    try await namespace.create(
      deployment(on: nodes), in: "/apis/apps/v1/namespaces/\(namespace.name)/deployments")
    return try await retry("start the Service \(namespace.name)/web") { () async throws -> SpreadService in
      let pods = readyPods(in: try await namespace.request("GET", namespace.path("pods")))
      let occupied = Set(pods.map { $0.string(at: "spec", "nodeName") })
      if let empty = nodes.first(where: { !occupied.contains($0) }) {
        throw CommandFailure("it has no ready pod on \(empty)")
      }
      let json = try await namespace.request("GET", namespace.path("services/web"))
      let service = Service(PackedObject(json))
      guard let holder = service.addressHolder, let address = service.loadBalancerAddresses.first,
        let nodePort = json.array(at: "spec", "ports").first?["nodePort"]?.int
      else { throw CommandFailure("it has no address. Check that nodes.load-balancer-pool has a free one.") }
      let tolerations = pods.flatMap { $0.array(at: "spec", "tolerations") }
      let delay: Int64 = tolerations.map { $0.int64(at: "tolerationSeconds") }.max() ?? 0
      return SpreadService(
        namespace: namespace, replicas: nodes.count, address: address.text, holder: holder,
        nodePort: nodePort, evictionDelay: .seconds(delay))
    }
  }

  /// Whether all replicas are ready on other nodes than the holder.
  func hasLeftHolder(_ client: KubeClient) async throws -> Bool {
    let list = try await client.raw("GET", namespace.path("pods")).json()
    return Self.readyPods(in: list).filter { $0.string(at: "spec", "nodeName") != holder }.count >= replicas
  }

  private static func readyPods(in list: JSONValue) -> [JSONValue] {
    list.array(at: "items").filter { $0.holds("Ready") && !$0.hasValue(at: "metadata", "deletionTimestamp") }
  }

  private static func deployment(on nodes: [String]) -> JSONValue {
    var deployment = ServiceTraffic.deployment
    let key: JSONValue = "kubernetes.io/hostname"
    // With `Honor`, a lost node does not count as an empty one, which would keep the replacement pending.
    let spread: JSONValue = [
      "maxSkew": 1, "topologyKey": key, "whenUnsatisfiable": "DoNotSchedule", "nodeTaintsPolicy": "Honor",
      "labelSelector": deployment.value(at: "spec", "selector"),
    ]
    // The cluster may have simulated nodes too.
    let isAmong: JSONValue = ["key": key, "operator": "In", "values": .array(nodes.map { .string($0) })]
    let selector: JSONValue = ["nodeSelectorTerms": [["matchExpressions": [isAmong]]]]
    deployment.set("spec", "replicas", to: .number(JSONNumber(nodes.count)))
    deployment.set("spec", "template", "spec", "topologySpreadConstraints", to: [spread])
    deployment.set(
      "spec", "template", "spec", "affinity",
      to: ["nodeAffinity": ["requiredDuringSchedulingIgnoredDuringExecution": selector]])
    return deployment
  }
}
