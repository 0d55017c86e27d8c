internal import Keyspace
internal import NIOCore
internal import Raft

struct PendingLeaseQuery: Sendable {
  var lease: LeaseID
  var renews: Bool
  var deadline: NIODeadline
  var eventLoop: any EventLoop
  var completion: @Sendable (Result<LeaseTime, RequestError>) -> Void
  /// The least time that it waits after its next refusal.
  var backoff = TimeAmount.zero
}

/// The renewals and TTL requests of this member's clients that wait for a leader or for its response.
///
/// Invariant: a query is held at most once, and leaves when it is taken, so it completes at most once.
struct LeaseQueries {
  /// A query that the leader has not responded to within this time is sent again. It keeps its ID, so that
  /// the response to any attempt counts.
  static let responseTimeout = TimeAmount.milliseconds(500)

  private static let backoffStep = TimeAmount.milliseconds(20)

  private var forwarded: [RequestID: (query: PendingLeaseQuery, at: NIODeadline)] = [:]
  private var waiting: [(query: PendingLeaseQuery, until: NIODeadline)] = []

  var isEmpty: Bool { forwarded.isEmpty && waiting.isEmpty }

  mutating func addWaiting(_ query: PendingLeaseQuery) { waiting.append((query, .distantPast)) }

  /// Each refusal lengthens the wait. When thousands of leases expire at once, their renewals are refused for seconds.
  mutating func addRefused(_ query: PendingLeaseQuery, at now: NIODeadline) {
    var refused = query
    refused.backoff += Self.backoffStep
    waiting.append((refused, min(now + query.backoff, query.deadline)))
  }

  mutating func addForwarded(_ query: PendingLeaseQuery, id: RequestID, at now: NIODeadline) {
    let replaced = forwarded.updateValue((query, now), forKey: id)
    precondition(replaced == nil, "two lease queries have the same ID")
  }

  mutating func takeWaiting(at now: NIODeadline) -> [PendingLeaseQuery] {
    waiting.take { $0.until <= now }.map(\.query)
  }

  mutating func takeForwarded(_ id: RequestID) -> PendingLeaseQuery? {
    forwarded.removeValue(forKey: id)?.query
  }

  mutating func takeOverdue(at now: NIODeadline) -> [(id: RequestID, query: PendingLeaseQuery)] {
    let overdue = forwarded.filter { now - $0.value.at > Self.responseTimeout }
    for id in overdue.keys { forwarded[id] = nil }
    return overdue.map { ($0.key, $0.value.query) }
  }

  mutating func takeAll() -> [PendingLeaseQuery] {
    exchange(&forwarded, with: [:]).values.map(\.query) + takeWaiting(at: .distantFuture)
  }
}
