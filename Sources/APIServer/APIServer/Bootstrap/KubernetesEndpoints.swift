internal import KubeObject

/// Where the Service `kubernetes` leads: to the replicas that live.
///
/// Each replica keeps an object under `leasePrefix` whose store lease it renews; what a dead one had there
/// goes with its lease. From those that are there every replica makes the same Endpoints and EndpointSlice,
/// so it doesn't matter who writes. kube-apiserver does the same at the same place: both may serve one
/// cluster.
enum KubernetesEndpoints {
  /// Below the registry's root; a replica's address follows.
  static let leasePrefix = "masterleases/"
  static let leaseSeconds: Int64 = 15
  static let renewalSeconds = 10

  /// What a replica keeps under `leasePrefix`: an Endpoints. `generation` grows with each renewal, so that
  /// each writes something new.
  static func lease(address: String, generation: Int) -> JSONValue {
    [
      "apiVersion": "v1", "kind": "Endpoints",
      "metadata": ["generation": .number(JSONNumber(generation))],
      "subsets": [["addresses": [["ip": .string(address)]]]],
    ]
  }

  /// nil for what is no such object.
  static func address(ofLease object: JSONValue) -> String? {
    object["subsets"]?.array?.first?["addresses"]?.array?.first?["ip"]?.string
  }

  /// The Endpoints that are to be written; nil where those that exist are right, and where no replica is
  /// known: then the store has lost the leases, not the cluster its servers.
  static func endpoints(
    addresses: [String], port: Int, existing: JSONValue?
  ) -> JSONValue? {
    let sorted = sorted(addresses)
    guard !sorted.isEmpty else { return nil }
    let subset: JSONValue = [
      "addresses": .array(sorted.map { ["ip": .string($0)] }), "ports": [self.port(port)],
    ]
    var wanted = existing ?? named("v1", "Endpoints")
    wanted["subsets"] = [subset]
    // Nobody needs to make slices of it: they are here.
    wanted.set("metadata", "labels", "endpointslice.kubernetes.io/skip-mirror", to: "true")
    return wanted == existing ? nil : wanted
  }

  /// The EndpointSlice that is to be written; nil as for `endpoints`.
  static func slice(addresses: [String], port: Int, existing: JSONValue?) -> JSONValue? {
    let sorted = sorted(addresses)
    guard !sorted.isEmpty else { return nil }
    var wanted = existing ?? named("discovery.k8s.io/v1", "EndpointSlice")
    wanted["addressType"] = sorted.allSatisfy { $0.contains(":") } ? "IPv6" : "IPv4"
    wanted["endpoints"] = .array(
      sorted.map { ["addresses": [.string($0)], "conditions": ["ready": true]] })
    wanted["ports"] = [self.port(port)]
    wanted.set("metadata", "labels", "kubernetes.io/service-name", to: "kubernetes")
    return wanted == existing ? nil : wanted
  }

  private static func named(_ apiVersion: String, _ kind: String) -> JSONValue {
    [
      "apiVersion": .string(apiVersion), "kind": .string(kind),
      "metadata": ["name": "kubernetes", "namespace": "default"],
    ]
  }

  private static func port(_ port: Int) -> JSONValue {
    ["name": "https", "port": .number(JSONNumber(port)), "protocol": "TCP"]
  }

  /// Each once, in the order of their numbers.
  private static func sorted(_ addresses: [String]) -> [String] {
    Set(addresses.compactMap { IPAddress($0) })
      .sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
      .map(\.text)
  }
}
