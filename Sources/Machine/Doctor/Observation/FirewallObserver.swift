internal import KubeObject
internal import Programs

enum FirewallObserver {
  /// It asks neither ufw nor firewalld, whose commands need most of a second to start.
  static func complete(_ facts: inout FirewallFacts) async {
    let output = try? await Program("nft").run(["--json", "list", "chains"], timeout: .seconds(5))
    let listing = try? JSONValue.parse(Array((output ?? "").utf8), limits: .stored)
    let chains = (listing?.array(at: "nftables") ?? []).compactMap { $0["chain"] }
    facts.droppingChains = chains.filter { $0.string(at: "policy") == "drop" }.map {
      FirewallFacts.DroppingChain(
        table: "\($0.string(at: "family")) \($0.string(at: "table"))", name: $0.string(at: "name"),
        hook: $0.string(at: "hook"))
    }
    if SystemObserver.text("/etc/ufw/ufw.conf").split(separator: "\n").contains("ENABLED=yes") {
      facts.active[.ufw] = ["user", "user6"].map { SystemObserver.text("/etc/ufw/\($0).rules") }.joined()
    }
    if chains.contains(where: { $0.string(at: "table") == "firewalld" }) {
      let zones = "/etc/firewalld/zones"
      facts.active[.firewalld] = SystemObserver.entries(of: zones).filter { $0.hasSuffix(".xml") }
        .map { SystemObserver.text("\(zones)/\($0)") }.joined()
    }
  }
}
