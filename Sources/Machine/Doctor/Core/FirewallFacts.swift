internal import KubeObject
internal import MachineState

/// What filters the packets of this machine.
struct FirewallFacts: Sendable {
  /// A base chain of nftables with the policy `drop`.
  struct DroppingChain: Sendable {
    /// With its family, such as `inet filter`.
    var table: String
    var name: String
    var hook: String
  }

  var configuration: MachineConfiguration
  var cluster: ClusterOutline
  /// The network of the machine's address.
  var link: CIDR
  var secondaryLink: CIDR?
  /// Those that are on, each with the text of its saved rules.
  var active: [HostFirewall: String] = [:]
  var droppingChains: [DroppingChain] = []

  var findings: [Finding] {
    (HostFirewall.allCases.compactMap(closedPorts) + droppingChains.compactMap(foreignChain))
      .orPassed("firewall", active.isEmpty ? "none is on" : "it has rules for Tern's ports")
  }

  private var openings: [PortOpening] {
    PortOpening.all(for: configuration, on: link, secondaryLink: secondaryLink, cluster: cluster)
  }

  /// Only another machine can tell whether a port is open, so a rule that has its number and source is believed.
  private func closedPorts(of firewall: HostFirewall) -> Finding? {
    guard let saved = active[firewall] else { return nil }
    let rules = saved.split(separator: firewall == .ufw ? "\n" : "<rule")
    let missing = openings.filter { opening in
      !opening.ports.allSatisfy { port in
        let words = ["\(port)", opening.transport] + [opening.source].compactMap(\.self)
        return rules.contains { rule in words.allSatisfy { rule.contains($0) } }
      }
    }
    guard !missing.isEmpty else { return nil }
    var remedy = "Unless other rules allow them, open them."
    if configuration.kind.hasMember {
      remedy +=
        " Before another master joins, also allow TCP ports 2379 and 2380 and UDP port 2379 from its address."
    }
    if cluster.podNetwork == nil { remedy += " If the cluster has another pod network, write that instead." }
    return Finding(
      .warning, "firewall", "\(firewall.rawValue) is on, and may close ports that the cluster needs",
      remedy: ([remedy] + firewall.commands(for: missing)).joined(separator: "\n"),
      command: firewall.commands(for: missing).joined(separator: " && "))
  }

  private func foreignChain(_ chain: DroppingChain) -> Finding? {
    let isIptables =
      ["ip filter", "ip6 filter"].contains(chain.table) && chain.name == chain.hook.uppercased()
    let problem = "the chain \(chain.name) of the table \(chain.table) drops packets by default"
    switch chain.hook {
    // The node adds its own rules to those of iptables.
    case "forward" where !isIptables && configuration.kind != .arbiter:
      let rules = ["iifname cni0", "oifname cni0", "ct status dnat"].map {
        "nft insert rule \(chain.table) \(chain.name) \($0) accept"
      }
      let remedy =
        "Unless it accepts the pods' traffic already, add these rules, and save them in /etc/nftables.conf:"
      return Finding(.warning, "firewall", problem, remedy: ([remedy] + rules).joined(separator: "\n"))
    case "input" where !(isIptables && active[.ufw] != nil):
      let ports = openings.map {
        "\($0.transport.uppercased()) \($0.ports.map(String.init).listed) from \($0.source ?? "all clients")"
      }
      return Finding(
        .warning, "firewall", problem, remedy: "It has to accept \(ports.joined(separator: "; ")).")
    default:
      return nil
    }
  }
}
