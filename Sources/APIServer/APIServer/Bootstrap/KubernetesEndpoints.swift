internal import KubeObject
internal import Primitives

/// The endpoints of the Service `kubernetes`: the API servers that are alive.
///
/// Each server keeps an object under `leasePrefix` on a lease of the store. Every server makes the same Endpoints
/// and EndpointSlices of those objects, so it does not matter who writes. kube-apiserver uses the same place, and
/// both may serve one cluster. `EndpointRemovals` decides when a server removes another's object.
struct KubernetesEndpoints: Sendable {
  struct Server: Hashable {
    var address: IPAddress
    /// Nil for a kube-apiserver, which assumes that all servers have the same port.
    var port: Int?

    /// Follows `leasePrefix`. On the usual port it is kube-apiserver's key.
    var key: String { port == 6443 ? address.text : "\(address.text)_\(port ?? 0)" }

    var endpoint: String { HostText.joined(address.text, port: port ?? 0) }

    /// What the server keeps under its key.
    var lease: JSONValue { entry(listedAs: "addresses") }
    /// What another server puts there when this one has failed. Older servers and kube-apiserver skip it.
    var failureReport: JSONValue { entry(listedAs: "notReadyAddresses") }

    private func entry(listedAs field: String) -> JSONValue {
      var subset: JSONValue = [:]
      subset[field] = [["ip": .string(address.text)]]
      subset["ports"] = port.map { [KubernetesEndpoints.port($0)] }
      return ["apiVersion": "v1", "kind": "Endpoints", "metadata": [:], "subsets": [subset]]
    }
  }

  /// Below the registry's root.
  static let leasePrefix = "masterleases/"
  static let leaseSeconds: Int64 = 2
  /// Long enough for a node to read the report if its own watch was on the failed server.
  static let reportSeconds: Int64 = 60
  static let name = "kubernetes"
  /// Marks the slices that exist only because some servers have another port.
  private static let managedBy = (
    label: "endpointslice.kubernetes.io/managed-by", value: "apiserver.tern.dev"
  )

  /// By ascending port, each with its addresses in order. Never empty.
  private let groups: [(port: Int, addresses: [IPAddress])]
  private let failed: [String]

  /// Returns nil without a server: then the store has lost the leases, not the cluster its servers.
  init?(_ entries: [ServerEntry]) {
    let servers = entries.filter { !$0.hasFailed }.map(\.server)
    failed = entries.filter(\.hasFailed).map(\.server.endpoint).sorted()
    guard let lowest = servers.compactMap(\.port).min() else { return nil }
    groups = Dictionary(grouping: servers) { $0.port ?? lowest }
      .map { (port: $0.key, addresses: Set($0.value.map(\.address)).sorted()) }
      .sorted { $0.port < $1.port }
  }

  /// Returns the Endpoints to write, or nil if those that exist are right.
  func endpoints(existing: JSONValue?) -> JSONValue? {
    var wanted = existing ?? Self.object("v1", "Endpoints", Self.name)
    wanted["subsets"] = .array(
      groups.map { port, addresses in
        ["addresses": .array(addresses.map { ["ip": .string($0.text)] }), "ports": [Self.port(port)]]
      })
    // The slices are written here, too.
    wanted.set("metadata", "labels", "endpointslice.kubernetes.io/skip-mirror", to: "true")
    return wanted == existing ? nil : wanted
  }

  /// All endpoints of a slice have the same port, so each further port has a slice of its own.
  var sliceNames: [String] { [Self.name] + groups.dropFirst().map { "\(Self.name)-\($0.port)" } }

  /// Returns the slice of one of `sliceNames` to write, or nil if the one that exists is right.
  func slice(named name: String, existing: JSONValue?) -> JSONValue? {
    guard let index = sliceNames.firstIndex(of: name) else { return nil }
    let (port, addresses) = groups[index]
    var wanted = existing ?? Self.object("discovery.k8s.io/v1", "EndpointSlice", name)
    wanted["addressType"] = addresses.allSatisfy(\.isIPv6) ? "IPv6" : "IPv4"
    wanted["endpoints"] = .array(
      addresses.map { ["addresses": [.string($0.text)], "conditions": ["ready": true]] })
    wanted["ports"] = [Self.port(port)]
    wanted.set("metadata", "labels", "kubernetes.io/service-name", to: .string(Self.name))
    if index > 0 { wanted.set("metadata", "labels", Self.managedBy.label, to: .string(Self.managedBy.value)) }
    if index == 0, !failed.isEmpty {
      wanted.set(
        "metadata", "annotations", WellKnownKey.failedEndpoints, to: .string(failed.joined(separator: ",")))
    } else {
      wanted.remove("metadata", "annotations", WellKnownKey.failedEndpoints)
    }
    return wanted == existing ? nil : wanted
  }

  /// Whether the slice was written for a port that no longer needs one.
  func isObsolete(_ slice: JSONValue) -> Bool {
    slice.labels[Self.managedBy.label]?.string == Self.managedBy.value && !sliceNames.contains(slice.name)
  }

  private static func object(_ apiVersion: String, _ kind: String, _ name: String) -> JSONValue {
    [
      "apiVersion": .string(apiVersion), "kind": .string(kind),
      "metadata": ["name": .string(name), "namespace": "default"],
    ]
  }

  private static func port(_ port: Int) -> JSONValue {
    ["name": "https", "port": .number(JSONNumber(port)), "protocol": "TCP"]
  }
}
