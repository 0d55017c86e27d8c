import KubeObject
package import StoreConfiguration

/// The nftables rules that keep other local users away from a store that asks for no certificate. Whoever can
/// write to the store can run a privileged pod, and is then root on this machine.
///
/// The rules look at the owner of each socket, in both directions: while a master is down, another user could
/// otherwise listen on its port and be taken for it.
package struct StoreFilter {
  let addresses: [Address]
  /// The user who is admitted beside root.
  let user: UInt32?

  package init(addresses: [Address], user: UInt32?) {
    self.addresses = addresses.filter { !$0.isSocket }
    self.user = user
  }

  /// The chains of a table of the family `inet`, on one line, or nil if there is nothing to protect.
  var chains: String? {
    guard !addresses.isEmpty else { return nil }
    let owners = [
      "meta skuid >= 0 meta l4proto tcp reject with tcp reset",
      // The kernel's own packets, such as a reset, have no owner. They may pass, but not open a connection.
      "tcp flags & syn == syn reject with tcp reset",
    ]
    // In WSL2's mirrored mode, connections to 127.0.0.1 leave by `loopback0`.
    var output = ["type filter hook output priority filter", #"oifname != { "lo", "loopback0" } accept"#]
    // This comes first, so that the cluster's own packets are not compared with each address.
    output.append("meta skuid { 0\(user.map { ", \($0)" } ?? "") } accept")
    for address in addresses {
      // A name or a wildcard can stand for any of the machine's addresses.
      let ip = address.isWildcard ? nil : IPAddress(address.host)
      for side in ["d", "s"] {
        let host = ip.map { "\($0.isIPv6 ? "ip6" : "ip") \(side)addr \($0.text) " } ?? ""
        output.append("\(host)tcp \(side)port \(address.port) jump owners")
      }
    }
    return
      "chain owners { \(owners.joined(separator: "; ")); }; chain output { \(output.joined(separator: "; ")); };"
  }
}
