import Bytes
import Keyspace
import MetricTypes
import NIOCore
import NIOEmbedded
import Synchronization
import Testing

@testable import Member

@Suite("What the applier hands to event loops")
struct WatchFeedsTests {
  private let loops = [EmbeddedEventLoop(), EmbeddedEventLoop()]

  @Test("a paused feed gets nothing, learns where it resumes, and all changes are counted")
  func pause() {
    let feeds = WatchFeeds(revision: 1, compactRevision: -1)
    let seen = Mutex<[[Int64]]>([[], []])
    for (index, loop) in loops.enumerated() {
      _ = feeds.join(eventLoop: loop) { changes in seen.withLock { $0[index].append(changes.revision) } }
    }
    func publish(_ kind: Event.Kind, at revision: Int64) {
      let pair = KeyValue(key: [1], value: [], createRevision: 2, modRevision: revision, version: 1, lease: 0)
      let event = Event(kind: kind, keyValue: pair, revision: Revision(main: revision), previous: nil)
      var completions = CompletionBatch()
      feeds.publish(
        BatchChanges([RevisionEvents(revision: revision, events: [event])]),
        position: StorePosition(revision: revision, compactRevision: revision - 1), system: nil,
        into: &completions)
      completions.dispatch()
      for loop in loops { loop.run() }
    }

    publish(.put, at: 2)
    _ = feeds.setPaused(true, on: loops[0])
    publish(.put, at: 3)
    let resumed = feeds.setPaused(false, on: loops[0])
    publish(.delete, at: 4)

    #expect(seen.withLock { $0 } == [[2, 4], [2, 3, 4]])
    #expect(resumed.revision == 3 && resumed.compactRevision == 2)
    #expect(feeds.counts.puts == 2 && feeds.counts.deletes == 1)
  }

  @Test func `a loop that is far behind gets only positions, until it has run`() {
    let metrics = MemberMetrics()
    var pendingEvents: [Int64] = []
    let feeds = WatchFeeds(revision: 1, compactRevision: -1, limit: 20_000, metrics: metrics)
    let seen = Mutex<[Int64: Int]>([:])
    _ = feeds.join(eventLoop: loops[0]) { batch in seen.withLock { $0[batch.revision] = batch.changes.count }
    }

    for revision: Int64 in 2...6 {
      let pair = KeyValue(
        key: [1], value: SharedBytes(Array(repeating: 0, count: 5000)), createRevision: 1,
        modRevision: revision,
        version: 2, lease: 0)
      let event = Event(kind: .put, keyValue: pair, revision: Revision(main: revision), previous: pair)
      var completions = CompletionBatch()
      feeds.publish(
        BatchChanges([RevisionEvents(revision: revision, events: [event])]),
        position: StorePosition(revision: revision),
        system: nil, into: &completions)
      completions.dispatch()
      pendingEvents.append(metrics.pendingEvents.current)
      if revision >= 5 { loops[0].run() }
    }

    #expect(seen.withLock { $0 } == [2: 1, 3: 1, 4: 0, 5: 0, 6: 1])
    #expect(pendingEvents == [1, 2, 2, 2, 1])
  }

  @Test("each completion runs once, on its own loop and in order")
  func completions() {
    let seen = Mutex<[Int]>([])
    var completions = CompletionBatch()
    completions.add(each: [0, 2, 1, 4, 3], on: { [loops] in loops[$0 % 2] }) { item in
      seen.withLock { $0.append(item) }
    }
    for _ in 0..<2 { completions.dispatch() }
    for loop in loops.reversed() { loop.run() }

    #expect(seen.withLock { $0 } == [1, 3, 0, 2, 4])
  }

  @Test func `only a snapshot leaves a gap in the counts`() {
    let feeds = WatchFeeds(revision: 1, compactRevision: -1)
    var completions = CompletionBatch()

    for revision: Int64 in [1, 9, 9] {
      feeds.publish(
        BatchChanges(), position: StorePosition(revision: revision), system: nil, into: &completions)
    }

    #expect(feeds.counts == ChangeCounts(revision: 9, gaps: 1))
  }
}
