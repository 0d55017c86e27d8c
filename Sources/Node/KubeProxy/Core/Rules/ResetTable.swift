internal import KubeObject
internal import NFTables

/// A table that exists for a moment, and responds with resets in place of servers that are lost.
///
/// It names each connection, and its elements expire. So it harms no new connection if the server returns, even if the
/// proxy dies before it has removed the table.
enum ResetTable {
  /// A connection as its client sees it.
  typealias Flow = (client: Destination, server: Destination)

  static let name = TableName(.inet, "tern-reset")
  static let maxFlows = 50_000
  /// Longer than three rounds of tickles for that many.
  static let lifetimeSeconds = 10

  /// The input for nft that adds these flows to those that the table may already have.
  static func script(adding flows: [Flow]) -> String {
    let table = "inet \(name.name)"
    var lines = ["add table \(table)"]
    for schema in TableSchema.all {
      let end = "\(schema.name)_addr . inet_service"
      lines.append(
        "add set \(table) flows-\(schema.name) { type \(end) . \(end); timeout \(lifetimeSeconds)s; }")
      let elements = flows.filter { $0.client.address.family == schema.family }.map {
        "\($0.client.address.text) . \($0.client.port) . \($0.server.address.text) . \($0.server.port)"
      }
      guard !elements.isEmpty else { continue }
      lines.append("add element \(table) flows-\(schema.name) { \(elements.joined(separator: ", ")) }")
    }
    // Before address translation, which the reset for a bridged packet would bypass. That needs Linux 5.9.
    for hook in ["prerouting", "output"] {
      lines += [
        "add chain \(table) \(hook) { type filter hook \(hook) priority -150; }",
        "flush chain \(table) \(hook)",
      ]
      lines += TableSchema.all.map {
        "add rule \(table) \(hook) tcp flags & (syn | rst) == 0 "
          + "\($0.ip) saddr . tcp sport . \($0.ip) daddr . tcp dport @flows-\($0.name) reject with tcp reset"
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }
}
