internal import Keyspace
internal import NIOCore
internal import Raft
internal import StoreConfiguration

/// What a member is started with, and keeps until it stops.
struct MemberSettings {
  var configuration: ClusterConfiguration
  var member: MemberConfiguration
  var maxLevel = FeatureLevel.latest
  var tuning = Tuning()
  /// It is higher at each start.
  var seed: UInt64

  var speaksVersion4: Bool { maxLevel > .v1 }
  var longestRoundTrip: TimeAmount { TimeAmount(configuration.timing.longestRoundTrip) }
  /// The limit on a request, with room for what its command adds.
  var maxCommandBytes: Int { configuration.limits.maxRequestBytes + (64 << 10) }

  /// Returns the present election timeout, in nanoseconds.
  func electionTimeout(of summary: Raft.Summary?) -> UInt64 {
    max(summary?.electionTimeout ?? 0, configuration.timing.electionTimeout.nanoseconds)
  }

  func raftConfiguration(id: MemberID, priorities: [MemberID: Int]) -> RaftConfiguration {
    let (timing, limits) = (configuration.timing, configuration.limits)
    return RaftConfiguration(
      id: id,
      heartbeatInterval: timing.heartbeatInterval.nanoseconds,
      // Heartbeats are most of an idle member's work. An interval that the operator has set stays as it is.
      idleHeartbeatDelay: timing.isAdaptive ? timing.heartbeatInterval.nanoseconds : 0,
      electionTimeout: timing.electionTimeout.nanoseconds,
      maxElectionTimeout: timing.longestElectionTimeout.nanoseconds,
      maxBatchDelay: 10_000_000,
      maxInflightMessages: limits.maxInflightMessages,
      maxInflightBytes: limits.maxInflightBytes,
      maxMessageBytes: limits.maxMessageBytes,
      maxUncommittedBytes: limits.maxUncommittedBytes,
      maxEntryBytes: maxCommandBytes + CommandEnvelope.headerLength,
      maxCachedBytes: tuning.cachedEntryBytes,
      priorities: priorities,
      slotMask: ClusterConfiguration.slotMask,
      seed: seed ^ id.rawValue)
  }
}

extension Duration {
  var nanoseconds: UInt64 {
    UInt64(components.seconds) * 1_000_000_000 + UInt64(components.attoseconds / 1_000_000_000)
  }
}

extension MonotonicTime {
  init(_ time: NIODeadline) { self.init(nanoseconds: time.uptimeNanoseconds) }
}
