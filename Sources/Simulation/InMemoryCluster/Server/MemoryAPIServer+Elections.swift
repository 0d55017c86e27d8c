internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import LeaseFencing
internal import Registry

/// The Leases of elections. Whoever runs the cluster decides who leads, so no component reads or watches them.
/// They are therefore kept beside the API objects, where writing one uses no revision and no random number.
extension MemoryAPIServer {
  private var leases: Registry {
    let name = GroupResource(group: "coordination.k8s.io", resource: "leases")
    guard let served = BuiltInResources.resource(name) else { preconditionFailure("Leases are not served") }
    return registry(served)
  }

  private static func key(ofElection name: String) -> String { "/elections/\(name)" }

  /// Begins the next term of an election.
  func elect(_ holder: String, in election: String) -> LeaseFence {
    let key = Self.key(ofElection: election)
    let term = store.electionRevision(key)
    let metadata: JSONValue = [
      "namespace": "kube-system", "name": .string(election), "uid": .string(election),
    ]
    let spec: JSONValue = ["holderIdentity": .string(holder), "leaseTransitions": .integer(term)]
    let lease: JSONValue = [
      "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": spec,
    ]
    guard let bytes = try? leases.codec.encode(lease) else {
      preconditionFailure("the Lease \(election) cannot be encoded")
    }
    store.putElection(key, bytes)
    return LeaseFence(of: lease)
  }

  func writeFence(_ fence: LeaseFence) -> WriteFence {
    WriteFence(fence, key: Self.key(ofElection: fence.lease.name), leases: leases, known: fenceRevisions)
  }
}
