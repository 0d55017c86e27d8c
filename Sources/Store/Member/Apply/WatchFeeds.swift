internal import Bytes
internal import Keyspace
internal import MetricTypes
internal import NIOCore
internal import Raft
internal import Synchronization

/// The event loops that follow the keyspace's changes, each with one watch shard.
///
/// Invariant: a feed gets every revision after the one that `join` returned, in order and without gaps. The
/// exceptions are an installed snapshot, and a loop for which `limit` bytes of events are waiting already. Both appear
/// as a batch whose revision is ahead of its changes, and the shard then reads the missing revisions from history.
/// A paused feed gets nothing. The lock makes joining or resuming atomic with reading the current revision.
final class WatchFeeds: Sendable {
  private struct Feed {
    var eventLoop: any EventLoop
    var body: @Sendable (AppliedChanges) -> Void
    var isPaused = false
    /// The size of the events that wait for the loop.
    let waitingBytes = Gauge()
  }

  private struct State {
    var feeds: [Feed] = []
    var revision: Int64
    var compactRevision: Int64
    var counts = ChangeCounts()
  }

  private let state: Mutex<State>
  private let previousWanted = Atomic(0)
  private let largestBatchBytes = Atomic(0)
  private let pendingEvents: Gauge
  private let limit: Int

  init(
    revision: Int64, compactRevision: Int64, limit: Int = Tuning().watchFeedBytes,
    metrics: MemberMetrics = MemberMetrics()
  ) {
    self.limit = limit
    pendingEvents = metrics.pendingEvents
    state = Mutex(
      State(revision: revision, compactRevision: compactRevision, counts: ChangeCounts(revision: revision)))
  }

  var counts: ChangeCounts { state.withLock { $0.counts } }

  /// The events that wait for the slowest loop.
  var size: QueueSize {
    state.withLock { state in
      let bytes = state.feeds.lazy.map(\.waitingBytes.current).max() ?? 0
      return QueueSize(
        name: "events", bytes: Int(bytes) - largestBatchBytes.load(ordering: .relaxed), limit: limit)
    }
  }

  /// Whether events should carry the previous key-value pair, which costs each put a read of the old value.
  var wantsPrevious: Bool { previousWanted.load(ordering: .relaxed) > 0 }

  func changePreviousWanted(by count: Int) {
    previousWanted.wrappingAdd(count, ordering: .relaxed)
  }

  func join(eventLoop: any EventLoop, body: @escaping @Sendable (AppliedChanges) -> Void) -> Int64 {
    state.withLock { state in
      state.feeds.append(Feed(eventLoop: eventLoop, body: body))
      return state.revision
    }
  }

  /// Returns a batch without changes at the position that was last published.
  func setPaused(_ isPaused: Bool, on eventLoop: any EventLoop) -> AppliedChanges {
    state.withLock { state in
      for index in state.feeds.indices where state.feeds[index].eventLoop === eventLoop {
        state.feeds[index].isPaused = isPaused
      }
      return AppliedChanges(changes: [], revision: state.revision, compactRevision: state.compactRevision)
    }
  }

  /// Releases the feeds, which may retain the member.
  func removeAll() {
    let feeds = state.withLock { exchange(&$0.feeds, with: []) }
    withExtendedLifetime(feeds) {}
  }

  func publish(
    _ batch: BatchChanges, position: StorePosition, system: SystemState?,
    into completions: inout CompletionBatch
  ) {
    let feeds = state.withLock { state in
      if batch.isEmpty, position.revision != state.revision { state.counts.gaps += 1 }
      state.revision = position.revision
      state.compactRevision = position.compactRevision
      state.counts.revision = position.revision
      state.counts.creates += batch.creates
      state.counts.putBytes += batch.putBytes
      state.counts.puts += batch.puts
      state.counts.deletes += batch.deletes
      return state.feeds.filter { !$0.isPaused }
    }
    if feeds.isEmpty { return }
    let changes = batch.all
    var memory = 0
    for change in changes {
      for event in change.events {
        let bytes = event.keyValue.key.count + event.keyValue.value.count
        memory += MemoryLayout<Event>.stride + bytes + (event.previous?.value.count ?? 0)
      }
    }
    largestBatchBytes.max(memory, ordering: .relaxed)
    let size = (events: Int64(batch.puts + batch.deletes), bytes: Int64(memory))
    for feed in feeds {
      let hasRoom = feed.waitingBytes.current < limit
      let (events, bytes) = hasRoom ? size : (0, 0)
      let applied = AppliedChanges(
        changes: hasRoom ? changes : [], revision: position.revision,
        compactRevision: position.compactRevision, system: system)
      pendingEvents.add(events)
      feed.waitingBytes.add(bytes)
      completions.add(feed.eventLoop) { [pendingEvents] in
        feed.body(applied)
        pendingEvents.add(-events)
        feed.waitingBytes.add(-bytes)
      }
    }
  }
}
