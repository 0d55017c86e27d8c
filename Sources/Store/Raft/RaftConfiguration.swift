/// The settings of a `Raft`. Durations are in nanoseconds, and sizes in bytes of payload.
public struct RaftConfiguration: Hashable, Sendable {
  package var id: MemberID
  /// How often a leader sends heartbeats, whether or not it has entries to send.
  package var heartbeatInterval: UInt64
  /// What a leader adds to that interval while all its peers have all its entries.
  package var idleHeartbeatDelay: UInt64
  /// How long a follower trusts a silent leader. It campaigns one to two timeouts after the leader's last
  /// message.
  package var electionTimeout: UInt64
  /// If set, the timeout follows the measured delays from `electionTimeout` up to this. See `ElectionTimeout`.
  package var maxElectionTimeout: UInt64?
  /// The interval between the campaigns of successive followers after the leader's connections have closed.
  package var suspicionStagger: UInt64
  /// A leader steps down if a log write, or a state machine that lacks disk space, has been stuck for this
  /// long. Beside followers with slow logs it waits longer: see `hasSlowerDisk`.
  package var diskStallTimeout: UInt64
  /// The longest that a leader delays new entries to form a larger batch.
  package var maxBatchDelay: UInt64
  /// The limit on appends that have been sent to one peer and are not yet durable there.
  package var maxInflightMessages: Int
  package var maxInflightBytes: Int
  /// The limit on the payloads of one append. A single entry may exceed it.
  package var maxMessageBytes: Int
  /// The limit on a leader's uncommitted payloads. Further proposals are refused as `.overloaded`.
  package var maxUncommittedBytes: Int
  /// The limit on one proposal's payload. A larger one is refused as `.tooLarge`.
  package var maxEntryBytes: Int
  /// The limit on payloads cached for peers or a state machine that lag. Entries that are not yet committed and
  /// durable stay cached regardless. A sixteenth of it is kept even if no peer lags, for the first appends
  /// after a change of leader.
  package var maxCachedBytes: Int
  /// The election priorities. A member with a higher priority campaigns sooner. The default is 0.
  package var priorities: [MemberID: Int]
  /// IDs that are equal in these bits belong to the same configured member, and share its priority.
  package var slotMask: UInt64
  /// Seeds the core's random numbers. It must differ at each start of a member, or the IDs of reads could
  /// repeat.
  package var seed: UInt64

  /// Creates the settings of one member.
  ///
  /// - Parameters:
  ///   - id: This member's ID.
  ///   - heartbeatInterval: How often a leader sends heartbeats. It must be positive, and below `electionTimeout`.
  ///   - electionTimeout: A follower campaigns one to two timeouts after the leader's last message.
  ///   - maxEntryBytes: A larger proposal is refused.
  ///   - maxCachedBytes: Beyond this, entries that are committed and durable leave memory, and the shell reads them
  ///     from disk when they are needed.
  ///   - seed: Draw it anew at each start. Reads rely on that to tell their responses from those to an earlier process.
  public init(
    id: MemberID, heartbeatInterval: UInt64 = 30_000_000, electionTimeout: UInt64 = 150_000_000,
    maxEntryBytes: Int = 2 << 20, maxCachedBytes: Int = 16 << 20, seed: UInt64
  ) {
    self.init(
      id: id, heartbeatInterval: heartbeatInterval, electionTimeout: electionTimeout,
      maxEntryBytes: maxEntryBytes,
      maxCachedBytes: maxCachedBytes, priorities: [:], seed: seed)
  }

  package init(
    id: MemberID,
    heartbeatInterval: UInt64 = 30_000_000,
    idleHeartbeatDelay: UInt64 = 0,
    electionTimeout: UInt64 = 150_000_000,
    maxElectionTimeout: UInt64? = nil,
    suspicionStagger: UInt64 = 5_000_000,
    diskStallTimeout: UInt64 = 2_000_000_000,
    maxBatchDelay: UInt64 = 0,
    maxInflightMessages: Int = 256,
    maxInflightBytes: Int = 16 << 20,
    maxMessageBytes: Int = 1 << 20,
    maxUncommittedBytes: Int = 64 << 20,
    maxEntryBytes: Int = 2 << 20,
    maxCachedBytes: Int = 16 << 20,
    priorities: [MemberID: Int] = [:],
    slotMask: UInt64 = .max,
    seed: UInt64
  ) {
    precondition(
      heartbeatInterval > 0 && heartbeatInterval + idleHeartbeatDelay < electionTimeout,
      "the heartbeat interval must be positive and shorter than the election timeout")
    precondition(
      maxInflightMessages > 0 && maxInflightBytes > 0 && maxMessageBytes > 0,
      "in-flight and message size limits must be positive")
    self.id = id
    self.heartbeatInterval = heartbeatInterval
    self.idleHeartbeatDelay = idleHeartbeatDelay
    self.electionTimeout = electionTimeout
    self.maxElectionTimeout = maxElectionTimeout
    self.suspicionStagger = suspicionStagger
    self.diskStallTimeout = diskStallTimeout
    self.maxBatchDelay = maxBatchDelay
    self.maxInflightMessages = maxInflightMessages
    self.maxInflightBytes = maxInflightBytes
    self.maxMessageBytes = maxMessageBytes
    self.maxUncommittedBytes = maxUncommittedBytes
    self.maxEntryBytes = maxEntryBytes
    self.maxCachedBytes = maxCachedBytes
    self.priorities = priorities
    self.slotMask = slotMask
    self.seed = seed
  }

  package func priority(of member: MemberID) -> Int {
    priorities.first { ($0.key.rawValue ^ member.rawValue) & slotMask == 0 }?.value ?? 0
  }
}
