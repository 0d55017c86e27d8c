/// The nftables chain that keeps pods and neighbors away from a node's loopback addresses (CVE-2020-8558).
///
/// The kernel does that itself until `route_localnet` is on, which the portmap plugin sees to. The chain comes before
/// address translation, so it also guards a host port on 127.0.0.1, and lets the replies of that port's pod pass.
/// Both the proxy and the node network have it, because a node may run only one of them.
///
/// Upstream's KUBE-FIREWALL looks at no link, and passes whatever has a loopback source or was translated. That would
/// open such a host port. So the one link beside `lo` that carries loopback traffic is exempt by name: `loopback0`,
/// of WSL2's mirrored mode.
package enum LoopbackGuard {
  package static let name = "loopback-guard"
  package static let hook = "filter hook prerouting priority -300"
  package static let rules = ["daddr", "saddr"].map {
    #"ip \#($0) 127.0.0.0/8 iif != lo iifname != "loopback0" drop"#
  }
}
