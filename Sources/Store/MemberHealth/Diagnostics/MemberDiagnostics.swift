/// The response of `/tern.Diagnostics/Report`: what one member knows beyond etcd's `Status`. It has parts of keys,
/// and never a value. Times are nanoseconds since 1970 by the member's clock.
package struct MemberDiagnostics: Hashable, Sendable {
  /// The method's `:path`. Its request has no fields.
  package static let path = "/tern.Diagnostics/Report"
  /// Keys and prefixes are cut to this length.
  package static let maxKeyBytes = 128
  /// The most prefixes, and the most watchers, in a response.
  package static let maxRows = 10

  package enum Role: UInt64, Sendable {
    case follower, candidate, leader, learner
  }

  package struct Peer: Hashable, Sendable {
    package var id: UInt64
    package var isConnected: Bool
    /// Only the leader knows it.
    package var matchIndex: UInt64?
    /// Whether it is a voter that this member knows not to be ready.
    package var isUnready: Bool

    package init(id: UInt64, isConnected: Bool, matchIndex: UInt64? = nil, isUnready: Bool = false) {
      self.isUnready = isUnready
      self.id = id
      self.isConnected = isConnected
      self.matchIndex = matchIndex
    }
  }

  /// One bucket of a histogram, with all calls since the start that took at most `bound` nanoseconds.
  package struct Bucket: Hashable, Sendable {
    /// `UInt64.max` for the last bucket.
    package var bound: UInt64
    package var count: UInt64

    package init(bound: UInt64, count: UInt64) {
      self.bound = bound
      self.count = count
    }
  }

  package struct Prefix: Hashable, Sendable {
    package var key: [UInt8]
    /// An estimate for the window.
    package var writes: UInt64

    package init(key: [UInt8], writes: UInt64) {
      self.key = key
      self.writes = writes
    }
  }

  /// The busiest prefixes of the last seconds.
  package struct Activity: Hashable, Sendable {
    package var nanoseconds: UInt64
    /// All writes in that time, under whichever prefix.
    package var writes: UInt64
    package var prefixes: [Prefix]

    package init(nanoseconds: UInt64 = 0, writes: UInt64 = 0, prefixes: [Prefix] = []) {
      self.nanoseconds = nanoseconds
      self.writes = writes
      self.prefixes = prefixes
    }
  }

  package struct Watcher: Hashable, Sendable {
    package var key: [UInt8]
    /// As in a watch request: empty for one key, and one zero byte for all keys from `key` on.
    package var rangeEnd: [UInt8]
    package var client: String
    package var revisionsBehind: UInt64

    package init(key: [UInt8], rangeEnd: [UInt8], client: String, revisionsBehind: UInt64) {
      self.key = key
      self.rangeEnd = rangeEnd
      self.client = client
      self.revisionsBehind = revisionsBehind
    }
  }

  package var role = Role.follower
  package var term: UInt64 = 0
  package var commitIndex: UInt64 = 0
  package var appliedIndex: UInt64 = 0
  package var startTime: UInt64 = 0
  /// The revision counts the writes of the whole cluster.
  package var revision: UInt64 = 0
  package var peers: [Peer] = []
  /// Oldest first.
  package var leaderChanges: [LeaderChange] = []
  /// Of the `Put`, `DeleteRange` and `Txn` calls that this member has served.
  package var writeLatency: [Bucket] = []
  package var activity = Activity()
  /// Slowest first.
  package var watchers: [Watcher] = []
  package var watcherCount: UInt64 = 0
  /// Nil from releases before 0.6.0, and for a cause that only a later release knows.
  package var readiness: Readiness?

  package init() {}
}
