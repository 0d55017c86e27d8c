import Keyspace
package import NIOCore

/// Bounds on what the services take and do; etcd's defaults.
package struct ServiceLimits: Sendable {
  /// Bytes of one request that goes into the log. Reads are limited by the transport alone, as in etcd.
  package var maxRequestBytes = 3 << 19
  /// The size of the keyspace file at which writes raise NOSPACE, or nil for no limit.
  package var quotaBytes: Int?
  package var maxTxnOperations = 128
  /// Compares and operations above which a txn is not even read; room for txns within txns, whose shape is
  /// checked later.
  package var maxDecodedOperations: Int { max(128, maxTxnOperations).multipliedClamping(by: 100) }
  /// Bytes of a request above which it is not decoded for a caller without valid credentials.
  package var maxUnauthenticatedBytes = 16 << 10
  /// Bytes of all requests that wait while the member catches up to check their credentials.
  package var maxDeferredBytes = 128 << 20
  /// How long a proposal or a read's confirmation may take: etcd's 5 s and two election timeouts.
  package var requestTimeout: TimeAmount = .seconds(7)
  /// Seconds; shorter leases are granted this long: one and a half election timeouts, rounded up.
  package var minLeaseTTL: Int64 = 2
  package var maxLeaseTTL: Int64 = 9_000_000_000
  /// How often an idle watch that asks for it is told the revision.
  package var progressInterval: TimeAmount = .minutes(10)
  /// How long without a leader ends streams that ask for one (`hasleader`): three election timeouts.
  package var leaderLossTolerance: TimeAmount = .seconds(3)
  /// Bytes of one watch answer above which a fragmenting watch's answer is split: etcd's bound, a request and
  /// 512 KiB.
  package var watchFragmentBytes: Int { min(maxRequestBytes + (512 << 10), maxWatchFragmentBytes) }
  /// The simulator lowers it, because its data is small.
  package var maxWatchFragmentBytes = Int.max
  /// Bytes of one watch answer that can't be split, above which its watch ends; as other answers.
  package var watchResponseBytes = RangeScan.maxResponseBytes
  /// Bytes of one stream of answers that may wait for its client before it gets no more for now; no less than
  /// the transport's own high-water mark, whose `writable` starts it again.
  package var watchBufferBytes = 1 << 20
  /// Renewals of one stream that wait for their turn; above it flow control holds the client back.
  package var maxWaitingKeepAlives = 10_000
  /// Renewals of one stream that are under way at the same time.
  package var keepAliveBatch = 256
  /// Ranges of more than one page that run at the same time; more are refused.
  package var maxLargeReads = 256
  /// Reads that wait for the disk on other threads; more wait on their event loops.
  package var maxPrefetches = 16_384
  /// Passwords that wait to be hashed or verified; more are refused.
  package var maxWaitingPasswords = 1024
  /// Bytes of one message of a snapshot stream.
  package var snapshotChunkBytes = 256 << 10
  /// Snapshot streams at the same time; each has a thread that copies.
  package var maxSnapshots = 8
  /// How long a snapshot's client may leave what was sent to it before the stream ends: until then pages that
  /// the keyspace frees can't be used again.
  package var snapshotStallTimeout: TimeAmount = .seconds(30)
  /// It limits downgrades. Nil restricts nothing.
  package var configurationSource: ConfigurationSource?

  package init() {}

  /// Lengthens the times that must outlast an election. They never fall below etcd's defaults, which are for an
  /// election timeout of one second, because clients are tuned to those.
  ///
  /// The least TTL is applied before a grant is proposed, so members with different timeouts apply the same log.
  package mutating func allow(forElectionTimeout timeout: Duration) {
    let election = TimeAmount(timeout)
    requestTimeout = max(requestTimeout, .seconds(5) + election * 2)
    leaderLossTolerance = max(leaderLossTolerance, election * 3)
    minLeaseTTL = max(minLeaseTTL, (election.nanoseconds * 3 / 2 + 999_999_999) / 1_000_000_000)
  }
}

extension Int {
  fileprivate func multipliedClamping(by other: Int) -> Int {
    let (product, overflows) = multipliedReportingOverflow(by: other)
    return overflows ? .max : product
  }
}
