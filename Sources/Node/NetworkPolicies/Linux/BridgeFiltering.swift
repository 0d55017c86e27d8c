internal import Glibc
internal import KubeObject
internal import Netlink
internal import Programs

/// Keeps br_netfilter showing the packets between this node's pods to the table of the family inet.
///
/// The kernel does that if a sysctl or an option of the bridge says so. Hosts of virtual machines often reset the
/// sysctl, so both are set: the option holds also while this process is down, and the sysctl covers a new bridge.
struct BridgeFiltering {
  /// The index of the bridge whose options are set.
  private var configuredBridge: UInt32 = 0
  private var hasTriedModule = false

  static func sysctlName(_ family: IPAddress.Family) -> String { "bridge-nf-call-\(family.header)tables" }

  /// Returns the families whose sysctl had to be set, and those for which that has failed.
  mutating func restore() async -> (restored: [IPAddress.Family], unfiltered: Set<IPAddress.Family>) {
    func sysctl(_ family: IPAddress.Family) -> NetworkSysctl {
      NetworkSysctl("bridge/" + Self.sysctlName(family))
    }
    let isMissing = sysctl(.v4).value == nil
    if exchange(&hasTriedModule, with: isMissing) != isMissing, isMissing {
      _ = try? await Program("modprobe").run(["br_netfilter"], timeout: .seconds(5))
    }
    let wrong = IPAddress.Family.all.filter { sysctl($0).value != 1 }
    let restored = wrong.filter { (try? sysctl($0).set(to: 1)) != nil }
    let bridge = if_nametoindex(PolicyTables.bridgeName)
    if bridge != 0, bridge != configuredBridge || !restored.isEmpty {
      if (try? Self.setOptions(of: bridge)) != nil { configuredBridge = bridge }
    }
    return (restored, Set(wrong).subtracting(restored))
  }

  /// By netlink, because /sys may show the links of another network namespace.
  private static func setOptions(of bridge: UInt32) throws(NetlinkError) {
    // RTM_NEWLINK with a `struct ifinfomsg`, and the attributes of linux/if_link.h.
    let (linkInfo, kind, data): (UInt16, UInt16, UInt16) = (18, 1, 2)
    let (callsIptables, callsIp6tables): (UInt16, UInt16) = (36, 37)
    var request = NetlinkMessage(type: 16, header: [0, 0, 0, 0] + bridge.hostBytes + UInt64(0).hostBytes)
    request.nest(linkInfo) { info in
      info.add(kind, text: "bridge")
      info.nest(data) { options in
        for option in [callsIptables, callsIp6tables] { options.add(option, [1]) }
      }
    }
    try NetlinkSocket(.route).perform(request)
  }
}
