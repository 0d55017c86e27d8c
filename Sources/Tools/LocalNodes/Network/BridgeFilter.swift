import Glibc
import Host

/// The kernel module `br_netfilter`. Without it, a Service's response from a pod on the client's own node
/// crosses the node's bridge untranslated, and the client drops it.
enum BridgeFilter {
  private static let directory = "/proc/sys/net/bridge"

  /// Loading the module turns filtering on in every network namespace. This turns it off again in the machine's
  /// own, where the firewall would begin to drop the packets of all bridges.
  static func load() throws(CommandFailure) {
    guard access(directory, F_OK) != 0 else { return }
    try Executable("modprobe").run(["br_netfilter"])
    for family in ["arptables", "iptables", "ip6tables"] {
      try SystemFile.write("0", to: "\(directory)/bridge-nf-call-\(family)")
    }
  }
}
