internal import KubeObject
internal import NFTables

/// A TCP connection as one of its sockets sees it.
typealias SocketEnds = (local: Destination, remote: Destination)

/// A table that exists for a moment, and responds to servers with resets in place of clients that have given up. The
/// client itself may be gone by then, or behind a NetworkPolicy that admits nothing.
///
/// It names each connection, and spares those that the kernel tracks, so it harms no new one with the same ports. Its
/// elements expire even if the proxy dies.
enum ResetTable {
  static let name = TableName(.inet, "tern-reset")
  static let maxFlows = 50_000
  /// Longer than three rounds of tickles for that many.
  static let lifetimeSeconds = 10

  /// The input for nft that adds these flows to those that the table may already have.
  static func script(adding flows: [SocketEnds]) -> String {
    let table = "inet \(name.name)"
    var lines = ["add table \(table)"]
    for schema in TableSchema.all {
      let end = "\(schema.name)_addr . inet_service"
      lines.append(
        "add set \(table) flows-\(schema.name) { type \(end) . \(end); timeout \(lifetimeSeconds)s; }")
      let elements = flows.filter { $0.local.address.family == schema.family }.map {
        "\($0.local.address.text) . \($0.local.port) . \($0.remote.address.text) . \($0.remote.port)"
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
        "add rule \(table) \(hook) ct state != established tcp flags & (syn | rst) == 0 "
          + "\($0.ip) saddr . tcp sport . \($0.ip) daddr . tcp dport @flows-\($0.name) reject with tcp reset"
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }
}
