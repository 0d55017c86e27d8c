internal import KubeObject

/// Routing rules that drop what a pod sends to a cluster IP, unless the proxy's rules have given it another address.
///
/// Without those rules, as after `nft flush ruleset`, the default route would take the packets in clear. A blackhole
/// route would not do, because the machine's own programs need a route before their packets are translated.
enum ServiceGuard {
  private static let selector = "priority \(HostNetwork.metric) iif \(CNIConfiguration.bridgeName)"
  /// The arguments with which `ip` lists the rules of one family.
  static let listing = ["rule", "show"] + selector.split(separator: " ").map(String.init)

  /// The lines for `ip -batch` that leave rules for exactly these ranges. `listed` is the output of `listing`.
  static func commands(for wanted: [CIDR], listed: String) -> [String] {
    let present = listed.split(separator: "\n").compactMap { line in
      line.split(separator: " ").drop { $0 != "to" }.dropFirst().first.flatMap { CIDR(String($0)) }
    }
    return wanted.filter { !present.contains($0) }.map { "rule add \(selector) to \($0.text) blackhole" }
      + present.filter { !wanted.contains($0) }.map { "rule delete \(selector) to \($0.text) blackhole" }
  }
}
