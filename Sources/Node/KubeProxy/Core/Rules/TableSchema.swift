internal import KubeObject
internal import NFTables

/// The names and keys of the table's sets and maps for one address family.
struct TableSchema: Hashable, Sendable {
  static let table = TableName(.inet, "tern-proxy")
  static let dispatchChain = "services"
  static let refuseChain = "refuse"
  static let all = [TableSchema(.v4), TableSchema(.v6)]

  let family: IPAddress.Family

  init(_ family: IPAddress.Family) { self.family = family }

  /// The header in rules, as in `ip daddr`.
  var ip: String { family == .v4 ? "ip" : "ip6" }
  /// The value of `meta nfproto`, and the suffix of names.
  var name: String { family == .v4 ? "ipv4" : "ipv6" }

  var clusterIPs: String { "cluster-ips-\(name)" }
  var hairpins: String { "hairpins-\(name)" }
  var sharedPorts: String { "shared-ports-\(name)" }
  var affinity: String { "affinity-\(name)" }
  var sourceRanges: String { "source-ranges-\(name)" }

  /// The verdict for each frontend. The map `inside` comes first for pods and the node itself.
  func verdicts(nodePorts: Bool, inside: Bool) -> String {
    "\(inside ? "inside-" : "")\(nodePorts ? "node-ports" : "services")-\(name)"
  }

  func verdictKey(nodePorts: Bool) -> String {
    "\(nodePorts ? "" : "\(ip) daddr . ")meta l4proto . th dport"
  }

  /// From a frontend and an index to an endpoint. Each protocol has a map of its own, because nft 1.0.6 cannot
  /// add a rule to an existing map whose data has `th dport`.
  func endpoints(_ transport: TransportProtocol, nodePorts: Bool) -> String {
    "\(nodePorts ? "node-port-" : "")endpoints-\(transport.name)-\(name)"
  }

  /// The key without its index.
  func endpointKey(_ transport: TransportProtocol, nodePorts: Bool) -> String {
    "\(nodePorts ? "" : "\(ip) daddr . ")\(transport.name) dport"
  }

  /// nft takes no constant in the key of a lookup, but this counter always gives its offset.
  func affinityKey(tag: UInt32) -> String { "\(ip) saddr . numgen inc mod 1 offset \(tag)" }

  func ranges(_ all: [CIDR]) -> [String] { all.filter { $0.address.family == family }.map(\.text) }

  var declarations: [String] {
    let address = "\(name)_addr"
    var lines = [
      "set \(clusterIPs) { type \(address); }",
      "set \(hairpins) { type \(address) . \(address); }",
      "set \(sharedPorts) { type \(address) . inet_proto . inet_service; }",
      "set \(affinity) { typeof \(affinityKey(tag: 0)); flags dynamic, timeout; }",
      "map \(sourceRanges) { type \(address) . inet_proto . inet_service : verdict; }",
    ]
    for nodePorts in [false, true] {
      for inside in [false, true] {
        let key = "\(nodePorts ? "" : "\(address) . ")inet_proto . inet_service"
        lines.append("map \(verdicts(nodePorts: nodePorts, inside: inside)) { type \(key) : verdict; }")
      }
      for transport in TransportProtocol.allCases {
        let key = "\(endpointKey(transport, nodePorts: nodePorts)) . numgen random mod 1"
        let data = "\(ip) daddr . \(transport.name) dport"
        lines.append("map \(endpoints(transport, nodePorts: nodePorts)) { typeof \(key) : \(data); }")
      }
    }
    return lines
  }
}
