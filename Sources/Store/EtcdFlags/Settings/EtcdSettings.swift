package import StoreConfiguration

/// A member as etcd's flags configure it.
///
/// Invariant: `member` is one of `configuration.members`.
package struct EtcdSettings: Sendable {
  package enum LogOutput: Hashable, Sendable {
    case standardError, standardOutput
    case file(String)
  }

  package private(set) var configuration: ClusterConfiguration
  package let member: MemberConfiguration
  package let forcesNewCluster: Bool
  package let logOutput: LogOutput
  /// Where etcd would have its log. Tern only makes sure that there is none.
  package let walDirectory: String?
  /// What is wrong with the `--initial-*` flags. That matters only if the data directory is empty.
  package private(set) var bootstrapError: EtcdFlagError?
  package let warnings: [String]

  package var dataDirectory: String { configuration.dataDirectory(of: member) }

  init(_ values: FlagValues) throws(EtcdFlagError) {
    var values = values
    try Self.checkIgnored(values)
    var own = try values.member()
    configuration = ClusterConfiguration(
      name: values.text(.initialClusterToken) ?? InitialCluster.defaultToken, members: [],
      timing: try values.timing(), limits: values.limits(), logging: try values.logging())
    do {
      configuration.members = try InitialCluster.members(values, own: own)
    } catch {
      bootstrapError = error
      // It does not know its peers, so it must never found a cluster.
      own.initialClusterState = .existing
      configuration.members = [own]
    }
    member = configuration.members.first { $0.name == own.name } ?? own
    configuration.isOnlyInitial = true
    configuration.tls = try values.tls(of: own, dataDirectory: configuration.dataDirectory(of: own))
    configuration.auth = try values.auth()
    configuration.gateway.isEnabled = values.boolean(.enableGRPCGateway) ?? true
    configuration.gateway.allowedOrigins = values.list(.cors)
    configuration.gateway.allowedHosts = values.list(.hostWhitelist)
    configuration.quotaBytes = values.quotaBytes
    configuration.autoCompaction = try values.autoCompaction()
    // As with etcd, this is left to the operator: no flag could turn it off.
    configuration.defragmentation.isEnabled = false
    let shortest = Duration.milliseconds(100)
    configuration.progressNotifyInterval = values.duration(.watchProgressNotifyInterval).map {
      max($0, shortest)
    }
    configuration.hashCheckInterval = values.duration(.corruptCheckTime).map { max($0, shortest) }
    configuration.keepaliveInterval = values.duration(.grpcKeepaliveInterval).map { max($0, .seconds(1)) }
    configuration.keepaliveTimeout = values.duration(.grpcKeepaliveTimeout)
    configuration.checksReconfigurationStrictly = values.boolean(.strictReconfigCheck) ?? true
    configuration.withdrawsIfNotReady = values.boolean(.withdrawIfNotReady) ?? true
    forcesNewCluster = values.boolean(.forceNewCluster) ?? false
    logOutput = values.logOutput()
    walDirectory = values.text(named: "wal-dir")
    let ignored = values.ignored + values.unknown
    let summary =
      "these settings have no meaning in Tern, and are ignored: \(ignored.joined(separator: ", "))"
    warnings = (ignored.isEmpty ? [] : [summary]) + values.warnings
  }

  /// Two of the ignored flags have values that are errors.
  private static func checkIgnored(_ values: FlagValues) throws(EtcdFlagError) {
    if let mode = values.text(named: "proxy"), mode != "off", let origin = values.origin(ofName: "proxy") {
      throw EtcdFlagError(origin, "the proxy of API v2 is not supported. Point its clients at the members.")
    }
    for item in FlagValues.items(of: values.text(named: "feature-gates") ?? "") {
      let pair = FlagValues.pair(item)
      guard let pair, IgnoredFlags.featureGates.contains(FlagValues.trimmed(pair.key)),
        FlagKind.boolean(FlagValues.trimmed(pair.value)) != nil
      else {
        throw EtcdFlagError(
          values.origin(ofName: "feature-gates") ?? "",
          "'\(item)' is not valid. Write GATE=true or GATE=false for \(IgnoredFlags.featureGates.joined(separator: ", "))."
        )
      }
    }
  }
}
