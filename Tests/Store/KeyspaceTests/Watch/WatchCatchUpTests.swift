import Keyspace
import Testing

/// What becomes of watches when a read of history ends.
@Suite struct WatchCatchUpTests {
  private var shard = WatchShard(revision: 9, compactRevision: -1)

  /// Creates a watch from each revision, and returns the next read.
  private mutating func read(for starts: Int64...) throws -> WatchCatchUp {
    var request = WatchRequest(range: .key("a"))
    for start in starts {
      request.startRevision = start
      shard.create(1, request, currentRevision: 9)
    }
    let read = shard.nextCatchUp()
    return try #require(read)
  }

  @Test mutating func `a compaction during a read ends the watches that need what it removed`() throws {
    let read = try read(for: 2, 4, 5, 6)
    shard.publish([], revision: 9, compactRevision: 5)
    shard.publish([], revision: 9, compactRevision: 1)

    shard.history(read, [], next: 3)

    #expect(shard.slowestWatches(limit: 9).map(\.revisions) == [5, 4])
  }

  @Test mutating func `a watch that has no events in a read catches up without capacity`() throws {
    let read = try read(for: 2)
    shard.setStreamCapacity(1, bytes: 0)

    shard.history(read, [], next: 10)

    #expect(shard.behindCount == 0)
  }

  @Test mutating func `a failed read for a cancelled watch does not affect a new watch`() throws {
    let stale = try read(for: 2)
    shard.cancel(1, watchID: 0)
    _ = try read(for: 5)

    shard.historyCompacted(stale, compactRevision: 3)

    #expect(shard.nextCatchUp() == nil)
  }

  @Test mutating func `a progress request is answered when the watch that delayed it ends`() throws {
    let read = try read(for: 2)
    shard.progressRequest(1)

    shard.historyTooLarge(read)

    let isAnswered = if case .progress(1, -1, 9) = shard.takeOutputs().last { true } else { false }
    #expect(isAnswered)
  }

  @Test mutating func `a limited number of watches share a read`() throws {
    var limits = WatchLimits()
    limits.catchUpWatches = 2
    shard = WatchShard(revision: 9, compactRevision: -1, limits: limits)

    shard.history(try read(for: 2, 2, 2), [], next: 10)

    #expect(shard.behindCount == 1)
  }
}
