/// Reads the `[nodes]` section.
enum NodesReader {
  static func read(_ table: TableReader, _ findings: inout Findings) -> NodeConfiguration {
    var table = table
    if table.value("count") == nil {
      findings.add(.missingKey, table.path(of: "count"), "is missing", "Add a line such as count = 3.")
    }
    var nodes = NodeConfiguration(
      count: table.integer("count", within: NodeConfiguration.counts, &findings) ?? 0)
    nodes.runtime = table.choice("runtime", &findings) ?? nodes.runtime
    if nodes.runtime == .containerd, nodes.count > NodeConfiguration.maxRealNodes {
      findings.add(
        .outOfRange, table.path(of: "count"),
        "is more than the \(NodeConfiguration.maxRealNodes) real nodes of one machine",
        "Lower it, or write runtime = \"simulated\".")
    }
    nodes.ranges.nodes = range("network", prefixes: 16...24, &table, &findings)
    nodes.ranges.pods = range("pod-network", prefixes: 8...17, &table, &findings)
    nodes.ranges.services = range("service-network", prefixes: 12...24, &table, &findings)
    nodes.ranges.loadBalancers = range("load-balancer-pool", prefixes: 16...30, &table, &findings)
    nodes.ipFamily = table.choice("ip-family", &findings) ?? nodes.ipFamily
    nodes.networkMode = table.choice("network-mode", &findings) ?? nodes.networkMode
    nodes.masquerades = table.boolean("masquerade", &findings) ?? nodes.masquerades
    nodes.registryMirrors = table.strings("registry-mirrors", &findings)
    nodes.httpRegistries = table.strings("http-registries", &findings)
    if let duration = seconds("lease-duration", from: "2s", to: "1h", &table, &findings) {
      nodes.leaseDuration = duration
    }
    if let delay = seconds("eviction-delay", from: "0s", to: "24h", &table, &findings) {
      nodes.evictionDelay = delay
    }
    table.reportUnknownKeys(&findings)
    return nodes
  }

  /// Reads an IPv4 range in CIDR notation whose host bits are zero.
  private static func range(
    _ key: String, prefixes: ClosedRange<Int>, _ table: inout TableReader, _ findings: inout Findings
  ) -> String? {
    guard let text = table.string(key, &findings) else { return nil }
    let parts = text.split(omittingEmptySubsequences: false) { $0 == "." || $0 == "/" }.compactMap {
      UInt8($0)
    }
    if parts.count == 5, text == parts[..<4].map(String.init).joined(separator: ".") + "/\(parts[4])",
      prefixes.contains(Int(parts[4])), (1..<224).contains(parts[0]), parts[0] != 127,
      parts[..<4].reduce(UInt32(0), { $0 << 8 | UInt32($1) }) << parts[4] == 0
    {
      return text
    }
    findings.add(
      .badAddress, table.path(of: key),
      "is not an IPv4 range with a prefix from /\(prefixes.lowerBound) to /\(prefixes.upperBound)",
      "Write its first address and its prefix, as \"10.20.0.0/16\", or remove the key.")
    return nil
  }

  /// Leases and tolerations count in whole seconds.
  private static func seconds(
    _ key: String, from least: String, to most: String, _ table: inout TableReader,
    _ findings: inout Findings
  ) -> Duration? {
    guard let duration = table.duration(key, from: least, to: most, &findings) else { return nil }
    guard duration.components.attoseconds == 0 else {
      findings.add(
        .badDuration, table.path(of: key), "is not a whole number of seconds",
        "Round it, as to \"\(duration.components.seconds + 1)s\".")
      return nil
    }
    return duration
  }
}
