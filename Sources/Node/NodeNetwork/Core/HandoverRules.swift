internal import KubeObject

/// The nftables tables that carry out the `AddressHandovers`. They exist only during one.
///
/// They are apart from the `Ruleset`, because `dup` does not exist in the family inet, and needs a kernel module.
struct HandoverRules: Equatable, Sendable {
  static let tableName = "tern-handover"
  /// A packet is passed on with this hop limit, and only if it had more. So one that comes back is not passed on again.
  private static let hopLimit = 8

  /// By an address of their former holder.
  var addresses: [IPAddress: Set<IPAddress>] = [:]

  /// The input for nft that replaces the tables in one transaction.
  var script: String { table("ip", .v4, limit: "ttl") + table("ip6", .v6, limit: "hoplimit") }

  private func table(_ ip: String, _ family: IPAddress.Family, limit: String) -> String {
    let table = "table \(ip) \(Self.tableName)"
    // Deleting a table that does not exist is an error, so it is added first.
    let removal = "add \(table)\ndelete \(table)\n"
    let rules = addresses.filter { $0.key.family == family }.sorted { $0.key < $1.key }.map { former, moved in
      "    \(ip) daddr \(Ruleset.literal(moved.sorted().map(\.text))) ct state new,invalid tcp flags & syn == 0 "
        + "\(ip) \(limit) > \(Self.hopLimit) \(ip) \(limit) set \(Self.hopLimit) dup to \(former.text) drop\n"
    }
    guard !rules.isEmpty else { return removal }
    // After connection tracking, and before the proxy's translation.
    let hook = "    type filter hook prerouting priority -150;\n"
    return "\(removal)\(table) {\n  chain prerouting {\n\(hook)\(rules.joined())  }\n}\n"
  }
}
