/// What `cluster.conf` says, validated. One file serves every member of the cluster.
///
/// Invariants, checked by `ClusterConfiguration.read`, the only gateway from outside:
/// - there is at least one member, and names and IDs are distinct;
/// - no two members (nor two roles of one member) share an address;
/// - `electionTimeout` is at least five heartbeats, and every limit is within its range.
package struct ClusterConfiguration: Hashable, Sendable {
  /// Names the cluster; members of clusters with different names refuse to talk to each other. This is
  /// etcd's cluster token.
  package var name: String
  /// In the file's order.
  package var members: [MemberConfiguration]
  /// The directory under which each member has a directory of its own name, unless it names one itself.
  /// As written in the file; relative to the working directory of the process.
  package var dataDirectory: String
  package var timing: Timing
  package var repair: Repair
  /// From one check of all that a member's keyspace has on disk to the next.
  package var checkInterval: Duration
  package var limits: Limits
  package var logging: LogConfiguration
  /// nil: `tern up` runs the store alone.
  package var kubernetes: KubernetesConfiguration?
  /// nil: `tern up` runs no nodes, schedulers or controller managers.
  package var nodes: NodeConfiguration?
  /// nil: no snapshots are scheduled.
  package var snapshots: SnapshotConfiguration?
  /// Paths may hold a placeholder for the member's name: see `TLSConfiguration.resolved(for:)`.
  package var tls = TLSConfiguration()
  package var auth = AuthConfiguration()
  package var gateway = GatewayConfiguration()
  /// The size of the keyspace at which writes are refused with NOSPACE; nil for no quota.
  package var quotaBytes: Int?
  package var autoCompaction: AutoCompaction?
  package var defragmentation = DefragmentationConfiguration()
  /// How often an idle watch that asked for progress notifications gets one; nil for the server's default.
  package var progressNotifyInterval: Duration?
  /// The silence after which a gRPC client is pinged, and the time that it has to respond. Only etcd's flags set them.
  package var keepaliveInterval: Duration?
  package var keepaliveTimeout: Duration?
  /// How often members compare their hashes; nil for the monitor's default.
  package var hashCheckInterval: Duration?
  /// Whether a change of membership that would lose the quorum is refused.
  package var checksReconfigurationStrictly = true
  /// Whether a member that cannot serve sends its clients to the others.
  package var withdrawsIfNotReady = true
  /// Whether `name` and `members` count only for an empty data directory, as etcd's `--initial-*` flags do.
  /// Then the cluster ID, the member ID and the members in the data directory win, whatever is said here.
  package var isOnlyInitial = false

  package init(
    name: String, members: [MemberConfiguration], dataDirectory: String = "data", timing: Timing = Timing(),
    repair: Repair = .automatic, checkInterval: Duration = .seconds(6 * 3600), limits: Limits = Limits(),
    logging: LogConfiguration = LogConfiguration(), kubernetes: KubernetesConfiguration? = nil,
    snapshots: SnapshotConfiguration? = nil
  ) {
    self.name = name
    self.members = members
    self.dataDirectory = dataDirectory
    self.timing = timing
    self.repair = repair
    self.checkInterval = checkInterval
    self.limits = limits
    self.logging = logging
    self.kubernetes = kubernetes
    self.snapshots = snapshots
  }

  /// The voters with which the cluster is founded.
  package var founders: [MemberConfiguration] { members.filter { $0.initialClusterState == .new } }

  /// So many members are a majority.
  package var quorum: Int { members.count / 2 + 1 }

  /// The same at every member and after every restart; never 0.
  package var clusterID: UInt64 { StableIdentifier.cluster(name) }

  /// The ID that a member has when the cluster is founded: the same at every member and after every restart;
  /// never 0. A data directory that takes the place of a lost one has another, which agrees with this in
  /// `slotMask`.
  package func memberID(of member: MemberConfiguration) -> UInt64 {
    StableIdentifier.member(member.name, ofCluster: name)
  }

  /// Whose slot an ID holds, whichever its data directory; nil for none of this cluster.
  package func member(holding id: UInt64) -> MemberConfiguration? {
    members.first { Self.isSameSlot(memberID(of: $0), id) }
  }

  package static func isSameSlot(_ one: UInt64, _ other: UInt64) -> Bool { (one ^ other) & slotMask == 0 }

  package static var slotMask: UInt64 { StableIdentifier.slotMask }

  /// The member of this name.
  /// Throws `ConfigurationError` when the file has none of it, saying which names it has.
  package func member(named name: String) throws(ConfigurationError) -> MemberConfiguration {
    if let member = members.first(where: { $0.name == name }) { return member }
    throw ConfigurationError(file: nil, issues: [.unknownMember(name, known: members.map(\.name))])
  }

  /// Where a member keeps everything it has: its own `data-dir`, or its name's folder in the common one.
  /// `overriding` stands in for both (`--data-dir`) and gets a folder a member too.
  package func dataDirectory(of member: MemberConfiguration, overriding: String? = nil) -> String {
    if let overriding { return Self.folder(member.name, in: overriding) }
    return member.dataDirectory ?? Self.folder(member.name, in: dataDirectory)
  }

  private static func folder(_ name: String, in parent: String) -> String {
    parent.hasSuffix("/") ? parent + name : parent + "/" + name
  }
}

/// Raft's heartbeat interval and election timeout.
package struct Timing: Hashable, Sendable {
  package var heartbeatInterval: Duration
  /// The shortest election timeout, which is the only one unless `isAdaptive`.
  package var electionTimeout: Duration
  /// Whether the election timeout follows the measured delays, as it does if neither time is set.
  package var isAdaptive: Bool

  /// The defaults. On a quiet network they replace a silent leader in about 130 ms: each follower waits between
  /// one and two timeouts, and the first of two for about 1.3.
  package init() {
    self.init(heartbeatInterval: .milliseconds(20), electionTimeout: .milliseconds(100))
    isAdaptive = true
  }

  /// Times that never change.
  package init(heartbeatInterval: Duration, electionTimeout: Duration) {
    self.heartbeatInterval = heartbeatInterval
    self.electionTimeout = electionTimeout
    isAdaptive = false
  }

  package var longestElectionTimeout: Duration { isAdaptive ? electionTimeout * 10 : electionTimeout }
}

/// What a member does when it finds its own data damaged.
package enum Repair: String, Hashable, Sendable, CaseIterable {
  /// It sets the data aside and comes back from its peers.
  case automatic
  /// It stops, and leaves everything as it is.
  case manual
}

package struct LogConfiguration: Hashable, Sendable {
  package enum Level: String, Hashable, Sendable, CaseIterable {
    case trace, debug, info, notice, warning, error, critical
  }

  package enum Format: String, Hashable, Sendable, CaseIterable {
    case text, json
  }

  package var level: Level
  package var format: Format

  package init(level: Level = .info, format: Format = .text) {
    self.level = level
    self.format = format
  }
}
