/// A request that waits for a read index, from a local client or from a follower.
enum Reader: Hashable, Sendable {
  case local(RequestID)
  case forwarded(from: MemberID, context: UInt64)
}

/// A leader's pending reads (§6.4 of the thesis). All reads that are waiting when a round of heartbeats
/// starts share that round. Only one round runs at a time, so under load rounds get larger instead of more
/// frequent.
struct ReadRounds: Hashable, Sendable {
  struct Round: Hashable, Sendable {
    let id: UInt64
    let index: LogIndex
    let readers: [Reader]
  }

  var waiting: [Reader] = []
  var current: Round?
}

/// A follower's reads that wait for a read index from the leader. At most one request is in flight.
struct ForwardedReads: Hashable, Sendable {
  struct Batch: Hashable, Sendable {
    let context: UInt64
    let requests: [RequestID]
    var retryAt: MonotonicTime
  }

  var queued: [RequestID] = []
  var underWay: Batch?

  /// Removes and returns all reads, to be refused.
  mutating func takeAll() -> [RequestID] {
    defer { self = ForwardedReads() }
    return (underWay?.requests ?? []) + queued
  }
}
