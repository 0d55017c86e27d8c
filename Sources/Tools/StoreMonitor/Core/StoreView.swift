package import MemberHealth

/// The state of a store for display. Times are milliseconds since 1970. All text comes from outside, and must be
/// escaped where it is shown.
package struct StoreView: Codable, Hashable, Sendable {
  /// This is 0 until the members have been asked.
  package var time: Int64
  package var leader: String?
  /// There is a leader, a member is ready, and no alarm restricts writes.
  package var acceptsWrites: Bool
  /// In the order of their names.
  package var masters: [Master]
  /// Oldest first, as are marks and failovers.
  package var series: [Point]
  package var marks: [Mark]
  package var failovers: [Failover]
  /// Busiest first.
  package var prefixes: [Prefix]
  /// Slowest first.
  package var watchers: [Watcher]
  package var watcherCount: UInt64
  /// What is missing from the view, and why.
  package var notes: [String]
  /// Whether diagnostics are missing because authentication is enabled, and the viewer has given no user.
  package var lacksUser = false

  package init(
    time: Int64 = 0, leader: String? = nil, acceptsWrites: Bool = false, masters: [Master] = [],
    series: [Point] = [], marks: [Mark] = [],
    failovers: [Failover] = [], prefixes: [Prefix] = [], watchers: [Watcher] = [], watcherCount: UInt64 = 0,
    notes: [String] = []
  ) {
    self.time = time
    self.leader = leader
    self.acceptsWrites = acceptsWrites
    self.masters = masters
    self.series = series
    self.marks = marks
    self.failovers = failovers
    self.prefixes = prefixes
    self.watchers = watchers
    self.watcherCount = watcherCount
    self.notes = notes
  }
}

extension StoreView {
  package enum Role: String, Codable, Sendable {
    case leader, follower, candidate, learner, unreachable
  }

  package struct Master: Codable, Hashable, Sendable {
    package var name: String
    /// False while its endpoint stands for its name, because no member has responded yet.
    package var isNamed = true
    /// In hexadecimal, or empty if it is unknown.
    package var id: String
    package var endpoint: String
    package var role: Role
    /// Nil if it is unreachable.
    package var readiness: Readiness?
    /// Why it is unreachable or not ready.
    package var problem: String?
    package var term: UInt64?
    package var commitIndex: UInt64?
    package var appliedIndex: UInt64?
    /// The committed entries that it lacks.
    package var lag: UInt64?
    package var databaseBytes: UInt64?
    package var version: String?
    package var startTime: Int64?
    package var alarms: [String]
    package var links: [Link]

    package init(
      name: String, id: String = "", endpoint: String = "", role: Role, readiness: Readiness? = nil,
      problem: String? = nil, term: UInt64? = nil, commitIndex: UInt64? = nil, appliedIndex: UInt64? = nil,
      lag: UInt64? = nil,
      databaseBytes: UInt64? = nil, version: String? = nil, startTime: Int64? = nil, alarms: [String] = [],
      links: [Link] = []
    ) {
      self.name = name
      self.id = id
      self.endpoint = endpoint
      self.role = role
      self.readiness = readiness
      self.problem = problem
      self.term = term
      self.commitIndex = commitIndex
      self.appliedIndex = appliedIndex
      self.lag = lag
      self.databaseBytes = databaseBytes
      self.version = version
      self.startTime = startTime
      self.alarms = alarms
      self.links = links
    }
  }

  /// A master's connection to a peer.
  package struct Link: Codable, Hashable, Sendable {
    package var peer: String
    package var isConnected: Bool
    /// Only the leader's links have it.
    package var matchIndex: UInt64?

    package init(
      peer: String, isConnected: Bool, matchIndex: UInt64? = nil
    ) {
      self.peer = peer
      self.isConnected = isConnected
      self.matchIndex = matchIndex
    }
  }

  /// The writes since the previous point.
  package struct Point: Codable, Hashable, Sendable {
    package var time: Int64
    /// This is nil if no member responded.
    package var writesPerSecond: Double?
    /// The latencies are nil without writes.
    package var p50Milliseconds: Double?
    package var p99Milliseconds: Double?

    package init(
      time: Int64, writesPerSecond: Double? = nil, p50Milliseconds: Double? = nil,
      p99Milliseconds: Double? = nil
    ) {
      self.time = time
      self.writesPerSecond = writesPerSecond
      self.p50Milliseconds = p50Milliseconds
      self.p99Milliseconds = p99Milliseconds
    }
  }

  /// An event on the time axis of the series.
  package struct Mark: Codable, Hashable, Sendable {
    package enum Kind: String, Codable, Sendable {
      case election, restart
    }

    package var time: Int64
    package var kind: Kind
    package var member: String
    /// The term that an election began.
    package var term: UInt64?

    package init(
      time: Int64, kind: Kind, member: String, term: UInt64? = nil
    ) {
      self.time = time
      self.kind = kind
      self.member = member
      self.term = term
    }
  }

  /// A change of leader. A step is nil if it is still to come or, as in a transfer, did not happen.
  package struct Failover: Codable, Hashable, Sendable {
    package var term: UInt64?
    package var oldLeader: String?
    package var newLeader: String?
    /// The old leader's last message.
    package var leaderLost: Int64?
    package var suspected: Int64?
    package var elected: Int64?
    package var firstWrite: Int64?

    package init(
      term: UInt64? = nil, oldLeader: String? = nil, newLeader: String? = nil, leaderLost: Int64? = nil,
      suspected: Int64? = nil, elected: Int64? = nil, firstWrite: Int64? = nil
    ) {
      self.term = term
      self.oldLeader = oldLeader
      self.newLeader = newLeader
      self.leaderLost = leaderLost
      self.suspected = suspected
      self.elected = elected
      self.firstWrite = firstWrite
    }
  }

  package struct Prefix: Codable, Hashable, Sendable {
    package var prefix: String
    package var writesPerSecond: Double
    /// The part of all writes, from 0 to 1.
    package var share: Double

    package init(
      prefix: String, writesPerSecond: Double, share: Double
    ) {
      self.prefix = prefix
      self.writesPerSecond = writesPerSecond
      self.share = share
    }
  }

  package struct Watcher: Codable, Hashable, Sendable {
    package var member: String
    package var range: String
    package var client: String
    package var revisionsBehind: UInt64

    package init(
      member: String, range: String, client: String, revisionsBehind: UInt64
    ) {
      self.member = member
      self.range = range
      self.client = client
      self.revisionsBehind = revisionsBehind
    }
  }
}
