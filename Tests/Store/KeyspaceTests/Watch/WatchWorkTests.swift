import Bytes
import DequeModule
import TestSupport
import Testing

@testable import Keyspace

/// The promises say what a client gets. These tests are about when it gets it, and what that costs the shard.
@Suite struct WatchWorkTests {
  private var random = SeededGenerator(seed: 1)
  private var world = WatchWorld()
  private var reads: [WatchCatchUp] = []
  /// The kinds of reads and outputs that have occurred.
  private var kinds: Set<String> = []
  /// The chances, in percent, that a compaction takes place, and that an event comes with its previous version.
  private var compactions = 0
  private var previous = 0

  /// A response costs 32 bytes and a put 100, so that the limits are often met exactly.
  @Test mutating func `a shard keeps its invariants at every step, and reads history in bounded pieces`()
    throws
  {
    for run in 0..<30 {
      var limits = WatchLimits()
      (limits.initialCapacity, limits.catchUpRevisions, limits.catchUpWatches) = (664, 4, 3)
      (limits.fragmentBytes, limits.responseBytes) = (232, random.oneOf(232, 332, 9999))
      (compactions, previous) = (random.oneOf(0, 30, 100), random.oneOf(0, 90))
      (world, reads) = (WatchWorld(limits: limits), [])
      for _ in 0..<200 {
        try step()
        try collect()
        try #require(world.shard.brokenInvariant == nil, "run \(run)")
      }
      for stream: WatchStreamID in 1...3 { world.close(stream) }
      let promises = WatchPromises(
        history: world.history, revision: world.shard.revision, compactRevision: world.shard.compactRevision
      )
      try #require(world.all.flatMap(promises.check) == [])
      try #require(world.shard.watchCount + world.shard.streamCount + world.shard.index.singles.count == 0)
    }
    #expect(kinds == ["read", "read with previous", "fragment", "events", "progress", "created", "ended"])
  }

  private mutating func step() throws {
    let (stream, revision): (WatchStreamID, Int64) = (random.oneOf(1, 2, 3), world.store.position.revision)
    let key: String = random.oneOf("a", "b", "c")
    switch random.below(46) {
    case 0...7:
      let puts = random.oneOf(key, key, key, key, "ab", "abc", "abcdefg").map {
        TxnRequest.Operation.put(PutRequest(key: bytes("\($0)"), value: Array(repeating: 1, count: 51)))
      }
      try world.apply(.txn(of: puts), tellsPrevious: random.chance(previous))
    case 8, 9:
      try world.apply(.delete(DeleteRequest(range: .key(key))), tellsPrevious: random.chance(previous))
    case 10, 40...42:
      if random.chance(compactions) {
        try world.apply(.compact(revision: revision - random.oneOf(0, 0, 1, 4)))
      }
    case 11...15:
      if random.chance(10) { world.loseUnpublished() }
      world.publish()
    case 16...19:
      var request = WatchRequest(
        range: KeyRange(key: bytes(key), rangeEnd: bytes(random.oneOf("", "c", "\0"))))
      request.startRevision = random.oneOf(0, 0, revision - 4, revision - 2, revision, revision + 2)
      (request.watchID, request.wantsPrevious) = (random.oneOf(0, 0, 2), random.chance(40))
      (request.wantsProgress, request.allowsFragments) = (random.chance(50), random.chance(40))
      (request.skipsPuts, request.skipsDeletes) = (random.chance(10), random.chance(10))
      world.create(stream, request)
    case 20, 43: world.cancel(stream, random.oneOf(0, 1, 2))
    case 21...25: world.room(stream, random.oneOf(0, 32, 132, 264, 9999, 9999))
    case 26, 27: world.progress(stream)
    case 28, 29: world.tick()
    case 30 where random.chance(50):
      world.shard.endWatches { $0 == stream && $1.end != .single ? "denied" : nil }
    case 30: world.shard.refuse(stream, reason: "denied", currentRevision: revision)
    case 31...35:
      guard let read = world.shard.nextCatchUp() else { return }
      reads.append(read)
      kinds.insert(read.wantsPrevious ? "read with previous" : "read")
      try #require((0..<4).contains(read.through - read.from) && read.through <= revision)
    default: if !reads.isEmpty { try world.answer(reads.removeFirst()) }
    }
  }

  private mutating func collect() throws {
    world.collect()
    for output in exchange(&world.outputs, with: []) {
      let (name, revision) =
        switch output {
        case .events(_, let response): (response.isFragment ? "fragment" : "events", response.revision)
        case .progress(_, _, let revision): ("progress", revision)
        case .created(_, _, let revision): ("created", revision)
        case .refused(_, _, let revision), .cancelled(_, _, let revision), .compacted(_, _, _, let revision),
          .ended(_, _, _, let revision):
          ("ended", revision)
        }
      kinds.insert(name)
      try #require(revision <= world.store.position.revision)
    }
  }
}

@Suite struct WaitingTests {
  private var shard = WatchShard(revision: 9000, compactRevision: -1)

  private mutating func watch(on stream: WatchStreamID, from start: Int64) {
    var request = WatchRequest(range: .key("a"))
    request.startRevision = start
    shard.create(stream, request, currentRevision: 9000)
  }

  @Test(arguments: [(67, false, 2), (68, false, 1), (33, true, 2), (34, true, 1)])
  mutating func `a read looks for companions among 68 watches and streams`(
    others: UInt64, hasOwnStreams: Bool, sharing: Int
  ) {
    watch(on: 0, from: 2)
    for number in 1...others + 1 { watch(on: hasOwnStreams ? number : 0, from: number > others ? 2 : 8000) }

    _ = shard.nextCatchUp()

    #expect(shard.reads.values.map(\.count) == [sharing])
  }

  @Test mutating func `watches whose shared read was too large read alone until one read has succeeded`()
    throws
  {
    for _ in 0..<3 { watch(on: 0, from: 2) }
    var sharing: [Int?] = []

    for round in 0..<5 {
      let next = shard.nextCatchUp()
      let read = try #require(next)
      sharing.append(shard.reads[read.id]?.count)
      guard round == 0 else {
        shard.history(read, [], next: 3)
        continue
      }
      // The new watch takes the place of one that the read was for.
      shard.cancel(0, watchID: 0)
      watch(on: 0, from: 2)
      shard.historyTooLarge(read)
    }

    #expect(sharing == [3, 1, 1, 1, 3])
  }

  @Test mutating func `few watches share a read after their stream had room for few, and then more again`()
    throws
  {
    for _ in 0..<100 { watch(on: 0, from: 2) }
    let put = KeyValue(key: bytes("a"), value: [], createRevision: 2, modRevision: 2, version: 1, lease: 0)
    let event = Event(kind: .put, keyValue: put, revision: Revision(main: 2), previous: nil)
    var sharing: [Int?] = []

    for capacity in [1, 1, 9999, 9999, 9999] {
      shard.setStreamCapacity(0, bytes: capacity)
      let next = shard.nextCatchUp()
      let read = try #require(next)
      sharing.append(shard.reads[read.id]?.count)
      shard.history(read, [RevisionEvents(revision: 2, events: [event])], next: 9001)
    }

    #expect(sharing == [100, 5, 5, 10, 20])
  }

  @Test mutating func `cancelled watches do not pile up`() {
    let lengths = (0..<68).map { id in
      watch(on: 0, from: 2)
      shard.cancel(0, watchID: Int64(id))
      return shard.streams[0]!.waiting.count
    }

    #expect(lengths == Array(1...66) + [1, 2] && shard.watches.count == 1)
  }

  @Test mutating func `a closed stream leaves nothing behind`() {
    for stream: WatchStreamID in [0, 1, 1] { watch(on: stream, from: 2) }
    shard.progressRequest(0)

    shard.streamClosed(0)

    #expect(shard.brokenInvariant == nil && !shard.hasCapacity(0))
    #expect(shard.slowestWatches(limit: 9).map(\.revisions) == [8999, 8999])
    #expect(shard.nextCatchUp()?.from == 2)
  }
}

extension WatchShard {
  fileprivate var brokenInvariant: String? {
    if previousCount != watches.count(where: { $0?.request.wantsPrevious == true }) { return "previousCount" }
    if !owingStreams.union(behindStreams).isSubset(of: streams.keys) { return "a closed stream is listed" }
    for (id, stream) in streams {
      var (behind, waiting, isAhead) = (0, 0, false)
      for slot in stream.slots.values {
        guard let watch = watches[slot], watch.stream == id else { return "a stream has an ended watch" }
        if watch.missingFrom != nil { behind += 1 }
        if case .synced(let from) = watch.state, from > revision + 1 { isAhead = true }
        guard case .behind = watch.state else { continue }
        waiting += 1
        if stream.waiting.count(where: { $0.serial == watch.serial }) != 1 {
          return "a watch does not wait once"
        }
      }
      if stream.behind.count != behind || behindStreams.contains(id) != (behind > 0) { return "behind" }
      if stream.future.contains(where: { watches[$0]?.stream != id || stream.behind.contains($0) }) {
        return "future"
      }
      if ready.count(where: { $0 == id }) != (stream.isReady ? 1 : 0) { return "isReady" }
      guard hasCapacity(id) else { continue }
      if waiting > 0, !stream.isReady { return "a stream gets no turn" }
      if owingStreams.contains(id), behind == 0, !isAhead { return "progress is overdue" }
    }
    return nil
  }
}
