import Host

extension ClusterConfiguration {
  /// Reads and checks the file. Throws everything that is wrong with it at once.
  package static func read(file path: String) throws(ConfigurationError) -> ClusterConfiguration {
    let text: String
    do {
      text = try SmallFile.readText(path, limit: 1 << 20)
    } catch {
      let issue = ConfigurationIssue(
        kind: .unreadable, problem: "cannot be read: \(error.cause)",
        remedy: "Pass a readable file with --config; cluster.conf.example is a starting point.")
      throw ConfigurationError(file: path, issues: [issue])
    }
    return try parse(text, file: path)
  }

  /// The same for a text that has been read already; `file` only names it in errors.
  package static func parse(
    _ text: String, file: String? = nil
  ) throws(ConfigurationError) -> ClusterConfiguration {
    let document: Document
    do {
      document = try Document(parsing: text)
    } catch {
      throw ConfigurationError(file: file, issues: [error.issue])
    }
    var findings = Findings(lines: document.lines)
    let configuration = ClusterReader(document.root).read(&findings)
    configuration.reportContradictions(&findings)
    if findings.issues.isEmpty { return configuration }
    let inOrder = findings.issues.sorted { ($0.line ?? 0, $0.key ?? "") < ($1.line ?? 0, $1.key ?? "") }
    throw ConfigurationError(file: file, issues: inOrder)
  }
}

/// Reads the document's tables. A value that can't be read is reported and its default stands in for it, so
/// that the rest is still checked.
struct ClusterReader {
  private var root: TableReader

  init(_ values: [String: Document.Value]) {
    root = TableReader(values, at: "")
  }

  func read(_ findings: inout Findings) -> ClusterConfiguration {
    var root = root
    var configuration = ClusterConfiguration(name: "", members: [])
    configuration.name = root.name("cluster", &findings) ?? ""
    if let directory = root.directory("data-dir", &findings) { configuration.dataDirectory = directory }
    if let interval = root.duration("heartbeat-interval", &findings) {
      configuration.timing.heartbeatInterval = interval
      configuration.timing.isAdaptive = false
    }
    if let timeout = root.duration("election-timeout", &findings) {
      configuration.timing.electionTimeout = timeout
      configuration.timing.isAdaptive = false
    }
    if let repair: Repair = root.choice("repair", &findings) { configuration.repair = repair }
    if let interval = root.duration("check-interval", from: "1s", to: "720h", &findings) {
      configuration.checkInterval = interval
    }
    configuration.hashCheckInterval = root.duration(
      "hash-check-interval", from: "100ms", to: "720h", &findings)
    configuration.progressNotifyInterval = root.duration(
      "progress-notify-interval", from: "100ms", to: "24h", &findings)
    configuration.checksReconfigurationStrictly = root.boolean("strict-reconfig-check", &findings) ?? true
    configuration.withdrawsIfNotReady = root.boolean("withdraw-if-not-ready", &findings) ?? true
    let tls = TLSReader(root.table("tls", &findings), &findings)
    configuration.tls = tls.configuration
    configuration.members = members(&root, tls: tls, &findings)
    configuration.auth = AuthReader.read(root.section("auth", &findings), &findings)
    configuration.gateway = gateway(root.section("gateway", &findings), &findings)
    if let table = root.table("compaction", &findings) {
      configuration.autoCompaction = compaction(table, &findings)
    }
    configuration.defragmentation = defragmentation(root.section("defragmentation", &findings), &findings)
    if var limits = root.table("limits", &findings) {
      configuration.limits = LimitsReader.read(&limits, &findings)
      configuration.quotaBytes = limits.size("quota-bytes", within: (64 << 10)...(1 << 50), &findings)
      limits.reportUnknownKeys(&findings)
    }
    if let log = root.table("log", &findings) {
      configuration.logging = logging(log, &findings)
    }
    if let kubernetes = root.table("kubernetes", &findings) {
      configuration.kubernetes = apiServers(kubernetes, &findings)
    }
    if let table = root.table("nodes", &findings) {
      configuration.nodes = NodesReader.read(table, &findings)
      if root.value("kubernetes") == nil {
        findings.add(
          .missingKey, "nodes", "needs the Kubernetes API, but there is no [kubernetes] section",
          "Add that section as in cluster.conf.example, or remove [nodes] to run only the store.")
      }
    }
    if let table = root.table("snapshots", &findings) {
      configuration.snapshots = snapshots(table, &findings)
    }
    root.reportUnknownKeys(&findings)
    return configuration
  }

  private func gateway(_ table: TableReader, _ findings: inout Findings) -> GatewayConfiguration {
    var table = table
    var gateway = GatewayConfiguration()
    gateway.isEnabled = table.boolean("enabled", &findings) ?? true
    gateway.allowedOrigins = table.strings("allowed-origins", &findings)
    gateway.allowedHosts = table.strings("allowed-hosts", &findings)
    table.reportUnknownKeys(&findings)
    return gateway
  }

  private func compaction(_ table: TableReader, _ findings: inout Findings) -> AutoCompaction? {
    var table = table
    let time = table.duration("keep", from: "1s", to: "3650d", &findings)
    let revisions = table.integer("keep-revisions", within: 1...(1 << 40), &findings)
    if (table.value("keep") == nil) == (table.value("keep-revisions") == nil) {
      findings.add(
        .contradiction, table.path, "needs exactly one of keep and keep-revisions",
        "Write either keep = \"1h\" or keep-revisions = 100000.")
    }
    table.reportUnknownKeys(&findings)
    return time.map { .periodic($0) } ?? revisions.map { .revision(Int64($0)) }
  }

  private func defragmentation(
    _ table: TableReader, _ findings: inout Findings
  ) -> DefragmentationConfiguration {
    var table = table
    var result = DefragmentationConfiguration()
    result.isEnabled = table.boolean("enabled", &findings) ?? true
    if let bytes = table.size("min-free-bytes", within: (1 << 20)...(1 << 50), &findings) {
      result.minFreeBytes = bytes
    }
    if let delay = table.duration("delay", from: "1s", to: "720h", &findings) { result.delay = delay }
    table.reportUnknownKeys(&findings)
    return result
  }

  private func snapshots(_ table: TableReader, _ findings: inout Findings) -> SnapshotConfiguration {
    var table = table
    if table.value("directory") == nil {
      findings.add(
        .missingKey, table.path(of: "directory"), "is missing",
        "Add a line such as directory = \"/var/backups/tern\".")
    }
    var snapshots = SnapshotConfiguration(directory: table.directory("directory", &findings) ?? "")
    if let interval = table.duration("interval", from: "1s", to: "720h", &findings) {
      snapshots.interval = interval
    }
    if let keep = table.integer("keep", within: 1...10_000, &findings) { snapshots.keep = keep }
    table.reportUnknownKeys(&findings)
    return snapshots
  }

  private func apiServers(_ table: TableReader, _ findings: inout Findings) -> KubernetesConfiguration? {
    var table = table
    let address = table.address("address", &findings)
    let replicas = table.addresses("replicas", &findings)
    table.reportUnknownKeys(&findings)
    guard let address, !replicas.isEmpty else { return nil }
    return KubernetesConfiguration(address: address, replicas: replicas)
  }

  private func members(_ root: inout TableReader, tls: TLSReader, _ findings: inout Findings)
    -> [MemberConfiguration]
  {
    guard let value = root.value("members") else {
      findings.add(
        .noMembers, "members", "no members are defined",
        "Add a [[members]] section for each member; cluster.conf.example shows three.")
      return []
    }
    guard case .array(let elements) = value else {
      findings.add(
        .wrongType, "members", "is of type \(value.typeName) and must be a list of sections",
        "Write [[members]], with two brackets, above each member's keys.")
      return []
    }
    if elements.isEmpty {
      findings.add(
        .noMembers, "members", "no members are defined", "Add a [[members]] section for each member.")
    }
    var members: [MemberConfiguration] = []
    for (index, element) in elements.enumerated() {
      let path = "members[\(index)]"
      guard case .table(let values) = element else {
        findings.add(
          .wrongType, path, "is of type \(element.typeName) and must be a section",
          "Write [[members]] above each member's keys.")
        continue
      }
      var table = TableReader(values, at: path)
      members.append(table.member(tls: tls, &findings))
    }
    return members
  }

  private func logging(_ log: TableReader, _ findings: inout Findings) -> LogConfiguration {
    var log = log
    var logging = LogConfiguration()
    if let level: LogConfiguration.Level = log.choice("level", &findings) { logging.level = level }
    if let format: LogConfiguration.Format = log.choice("format", &findings) { logging.format = format }
    log.reportUnknownKeys(&findings)
    return logging
  }
}
