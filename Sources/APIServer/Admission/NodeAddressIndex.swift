internal import HostNetworking
internal import KubeObject

/// Finds the node that has an address, or a pod range around it, in time that does not grow with the cluster.
///
/// Invariant: all other properties follow from `entries`, and no set or table in them is empty.
struct NodeAddressIndex: Sendable {
  private struct Entry: Equatable {
    /// The first internal address of each family, while the node is ready. A node chooses its addresses freely,
    /// so with more it could keep a whole network from joining.
    var addresses: [IPAddress] = []
    var ranges: [CIDR]
    /// Whether Tern's node network gives the pods their addresses from `ranges`. Other CNI plugins may ignore them.
    var usesRanges: Bool
  }

  private var entries: [String: Entry] = [:]
  private var byAddress: [IPAddress: Set<String>] = [:]
  /// By the length of the prefix, and then by the first address.
  private var byRange: [Int: [IPAddress: Set<String>]] = [:]
  /// The number of entries for which `usesRanges` holds.
  private var rangeUsers = 0
  /// It is kept here, apart from `entries`, so that admission needs only one informer of Nodes.
  private(set) var policyCoverage = PolicyCoverage()

  /// Takes in a Node as it is now, or nil if it is deleted.
  mutating func update(_ name: String, _ node: JSONValue?) {
    policyCoverage.update(name, node)
    let new = node.flatMap(Self.entry)
    guard new != entries[name] else { return }
    if let old = entries.removeValue(forKey: name) {
      for address in old.addresses { Self.remove(name, from: &byAddress[address]) }
      for range in old.ranges {
        Self.remove(name, from: &byRange[range.prefix, default: [:]][range.network])
        if byRange[range.prefix]?.isEmpty == true { byRange[range.prefix] = nil }
      }
      if old.usesRanges { rangeUsers -= 1 }
    }
    guard let new else { return }
    entries[name] = new
    for address in new.addresses { byAddress[address, default: []].insert(name) }
    for range in new.ranges { byRange[range.prefix, default: [:]][range.network, default: []].insert(name) }
    if new.usesRanges { rangeUsers += 1 }
  }

  /// Whether a ready node other than `node` has this address itself.
  func isHeld(_ address: IPAddress, besides node: String) -> Bool {
    byAddress[address]?.contains { $0 != node } ?? false
  }

  /// Returns another node with which `node` would collide if it had this address itself.
  func rival(of node: String, forOwnAddress address: IPAddress) -> String? {
    (Array(byAddress[address] ?? []) + rangeOwners(of: address)).filter { $0 != node }.min()
  }

  /// Returns another node with which `node` would collide if one of its pods had this address.
  func rival(of node: String, forPodAddress address: IPAddress) -> String? {
    let owners = rangeOwners(of: address)
    if owners.contains(node) { return nil }
    if let holder = byAddress[address]?.filter({ $0 != node }).min() { return holder }
    // Each node says for itself whether it uses its ranges, so no single one decides that for the cluster.
    let others = entries.count - (entries[node] == nil ? 0 : 1)
    guard 2 * (rangeUsers - (entries[node]?.usesRanges == true ? 1 : 0)) > others else { return nil }
    return owners.filter { entries[$0]?.usesRanges == true }.min()
  }

  private func rangeOwners(of address: IPAddress) -> [String] {
    byRange.flatMap { prefix, networks in
      CIDR(address: address, prefix: prefix).flatMap { networks[$0.network] } ?? []
    }
  }

  private static func entry(of node: JSONValue) -> Entry? {
    // Nothing is sent to a simulated node, and those of different processes may have the same address.
    guard node.labels[WellKnownKey.simulated]?.string != "true" else { return nil }
    var entry = Entry(
      ranges: node.strings(at: "spec", "podCIDRs").compactMap { CIDR($0) },
      usesRanges: node.annotations[NodeNetworkKey.configuredRanges] != nil)
    // A new machine often inherits the address of one whose Node still exists.
    guard node.holds("Ready") else { return entry }
    // Nodes behind one NAT share their external address.
    for item in node.array(at: "status", "addresses") where item["type"] == "InternalIP" {
      guard let address = IPAddress(item.string(at: "address"))?.unmapped else { continue }
      if !entry.addresses.contains(where: { $0.family == address.family }) { entry.addresses.append(address) }
    }
    return entry
  }

  private static func remove(_ name: String, from names: inout Set<String>?) {
    names?.remove(name)
    if names?.isEmpty == true { names = nil }
  }
}
