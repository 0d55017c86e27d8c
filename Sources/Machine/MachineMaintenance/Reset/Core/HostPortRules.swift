/// The rules that the CNI plugin portmap leaves in iptables' table `nat`.
enum HostPortRules {
  private static let dispatchChain: Substring = "CNI-HOSTPORT-DNAT"
  /// All CNI networks of the machine share these.
  private static let sharedChains: [Substring] = [dispatchChain, "CNI-HOSTPORT-SETMARK", "CNI-HOSTPORT-MASQ"]

  /// Returns the input for `iptables-restore --noflush` that removes those of Tern's network, and the shared chains
  /// unless another network uses them. `saved` is the output of `iptables-save -t nat`. Nil if there are none.
  static func removal(from saved: String) -> String? {
    let lines = saved.split(separator: "\n")
    func target(_ rule: Substring) -> Substring { rule.split(separator: " -j ").last ?? "" }
    let dispatching = lines.filter { $0.hasPrefix("-A \(dispatchChain) ") }
    let own = dispatching.filter { $0.contains(#"dnat name: \"tern\" "#) }
    var chains = Set(own.map(target)).sorted()
    if own.count == dispatching.count {
      chains += sharedChains.filter { chain in lines.contains { $0.hasPrefix(":\(chain) ") } }
    }
    guard !chains.isEmpty else { return nil }
    let jumps = lines.filter { $0.hasPrefix("-A ") && chains.contains(target($0)) }
    let commands =
      jumps.map { "-D" + $0.dropFirst(2) } + chains.map { "-F \($0)" } + chains.map { "-X \($0)" }
    return (["*nat"] + commands + ["COMMIT", ""]).joined(separator: "\n")
  }
}
