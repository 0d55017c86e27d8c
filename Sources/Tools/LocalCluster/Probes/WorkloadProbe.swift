import ComponentHost
import KubeClient
import KubeObject
import Primitives
import StoreAdministration
import StoreConfiguration

/// What the API says about the active components and the nodes.
struct WorkloadSample: Sendable {
  /// The instance that holds each role's Lease. A role whose Lease is missing or has expired has none.
  var leaders: [ComponentRole: String] = [:]
  var nodes: [String: StatusReport.Node] = [:]
  /// When each node last renewed its Lease.
  var heartbeats: [String: Timestamp] = [:]
  /// The names of the Leases in kube-system that have not expired.
  var heldLeases: Set<String> = []

  /// The shorter name first, so that node-2 comes before node-10.
  var sortedNodes: [StatusReport.Node] {
    nodes.values.sorted { ($0.name.count, $0.name) < ($1.name.count, $1.name) }
  }
}

/// Reads Leases, nodes and pods from one API server.
struct WorkloadProbe {
  let probe: APIServerProbe
  let address: Address

  /// Asks the API servers in turn. Returns nil if none of them responds.
  static func sample(
    _ probe: APIServerProbe, from addresses: [Address], countsPods: Bool, readsHeartbeats: Bool = false,
    now: Timestamp
  ) async -> WorkloadSample? {
    for address in addresses {
      let server = WorkloadProbe(probe: probe, address: address)
      if let sample = try? await server.sample(
        countsPods: countsPods, readsHeartbeats: readsHeartbeats, now: now)
      {
        return sample
      }
    }
    return nil
  }

  private func sample(countsPods: Bool, readsHeartbeats: Bool, now: Timestamp) async throws -> WorkloadSample
  {
    var sample = WorkloadSample()
    try await list("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases") { lease in
      if Self.holder(of: lease, now: now) != nil { sample.heldLeases.insert(lease.name) }
      if lease.name == ComponentRole.formerCloudLease,
        Candidacy.isTerns(lease.string(at: "spec", "holderIdentity"))
      {
        sample.leaders[.cloudControllerManager] = Self.holder(of: lease, now: now)
      }
      guard let role = ComponentRole.allCases.first(where: { $0.lease == lease.name }) else { return }
      sample.leaders[role] = Self.holder(of: lease, now: now) ?? sample.leaders[role]
    }
    try await list("/api/v1/nodes") { node in
      var row = StatusReport.Node(
        name: node.name, ready: node.holds("Ready"),
        simulated: node.labels[WellKnownKey.simulated]?.string == "true", pods: 0)
      row.runtime = node.optionalString(at: "status", "nodeInfo", "containerRuntimeVersion")
      row.address = node.array(at: "status", "addresses").first { $0.string(at: "type") == "InternalIP" }?
        .string(at: "address")
      sample.nodes[node.name] = row
    }
    if readsHeartbeats {
      try await list("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases") { lease in
        sample.heartbeats[lease.name] = Timestamp(rfc3339: lease.string(at: "spec", "renewTime"))
      }
    }
    guard countsPods else { return sample }
    try await list("/api/v1/pods") { pod in
      guard !["Succeeded", "Failed"].contains(pod.string(at: "status", "phase")) else { return }
      sample.nodes[pod.string(at: "spec", "nodeName")]?.pods += 1
    }
    return sample
  }

  /// An identity is the instance's name, an underscore and a random suffix.
  static func holder(of lease: JSONValue, now: Timestamp) -> String? {
    guard let renewed = Timestamp(rfc3339: lease.string(at: "spec", "renewTime")),
      now < renewed.adding(seconds: lease.int64(at: "spec", "leaseDurationSeconds"))
    else { return nil }
    return lease.string(at: "spec", "holderIdentity").split(separator: "_").first.map(String.init)
  }

  private func list(_ path: String, _ visit: (JSONValue) -> Void) async throws {
    var token = ""
    repeat {
      let escaped = PercentEncoding.encode(token.utf8)
      let page = try await probe.object("\(path)?limit=200&continue=\(escaped)", from: address)
      page.array(at: "items").forEach(visit)
      token = page.string(at: "metadata", "continue")
    } while !token.isEmpty
  }
}
