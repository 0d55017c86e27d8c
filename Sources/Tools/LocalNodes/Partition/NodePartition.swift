package import Host

/// Drops all frames to and from a node at the cluster's bridge, so that even its kernel is silent.
///
/// Invariant: the rules end with their `NFTSession`. A cluster has one partition at a time, because the table
/// has one name and one owner.
package final class NodePartition {
  private let nft: NFTSession
  private let activation: String

  /// Prepares the partition, which takes much longer than `begin`.
  package init(of node: LocalNode) throws(CommandFailure) {
    let table = "bridge \(node.host.name)-lost-node"
    activation =
      "add rule \(table) prerouting iifname \"\(node.linkName)\" drop; "
      + "add rule \(table) postrouting oifname \"\(node.linkName)\" drop"
    nft = try NFTSession()
    do {
      try nft.send("add table \(table) { flags owner; }")
      for hook in ["prerouting", "postrouting"] {
        try nft.send("add chain \(table) \(hook) { type filter hook \(hook) priority 0; }")
      }
    } catch {
      throw CommandFailure(
        "cannot cut \(node.name) off: \(error). Check that no other node is being cut off, and that the "
          + "kernel is Linux 5.13 or later with nftables for bridges.")
    }
    try node.link().demoteServiceRoutes()
  }

  /// Frames are being dropped when this returns.
  package func begin() throws(CommandFailure) { try nft.send(activation) }

  package func end() { nft.end() }
}
