/// Reads the `[nodes]` section.
enum NodesReader {
  static func read(_ table: TableReader, _ findings: inout Findings) -> NodeConfiguration {
    var table = table
    if table.value("count") == nil {
      findings.add(.missingKey, table.path(of: "count"), "is missing", "Add a line such as count = 3.")
    }
    var nodes = NodeConfiguration(
      count: table.integer("count", within: NodeConfiguration.counts, &findings) ?? 0)
    if case .string("containerd") = table.value("runtime") {
      findings.add(
        .notSupported, table.path(of: "runtime"), "nodes that run real containers are not supported yet",
        "Write runtime = \"simulated\".")
    } else if let runtime: NodeConfiguration.Runtime = table.choice("runtime", &findings) {
      nodes.runtime = runtime
    }
    if let duration = seconds("lease-duration", from: "2s", to: "1h", &table, &findings) {
      nodes.leaseDuration = duration
    }
    if let delay = seconds("eviction-delay", from: "0s", to: "24h", &table, &findings) {
      nodes.evictionDelay = delay
    }
    table.reportUnknownKeys(&findings)
    return nodes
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
