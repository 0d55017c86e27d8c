import KubeStorage
import Testing

@testable import WatchCache

/// The pure part, compared with the model over random histories.
@Suite("What a cache decides")
struct CacheStateTests {
  @Test(
    "the generation rises with each load and change, stays with progress, and is 0 while nothing is served")
  func generation() {
    var state = CacheState(prefix: Things.prefix)
    let object = StoredObject(key: Things.prefix + [0x61], value: [], modRevision: 3, createRevision: 3)
    let reader = AttributeReader(indexedPath: nil, memory: DerivedMemory(), attributes: { _ in nil })
    #expect(state.generation == 0)
    state.load(Snapshot(hasIndex: false))
    _ = state.apply([], upTo: 2, now: 0)
    #expect(state.generation == 1)
    _ = state.apply([.put(CachedObject(object, reader))], upTo: 3, now: 0)
    #expect(state.generation == 2)
    state.refuse("no key")
    #expect(state.generation == 0)
    state.load(Snapshot(hasIndex: false))
    #expect(state.generation == 3)
  }

  /// A state, its watchers and the log that it was made of.
  struct World {
    struct Watcher {
      var subscriber: Subscriber
      var scope: CacheScope
      var start: Int64
      var hasInitial: Bool
      var seen: [CacheEvent] = []
      var failure: CacheFailure?
    }

    let reader = Things.reader()
    var random: SeededRandom
    var limits = CacheLimits()
    var state: CacheState
    var log: [StoredChange] = []
    var watchers: [Watcher] = []
    var now = 0
    private var objects: [[UInt8]: StoredObject] = [:]

    init(seed: UInt64) {
      random = SeededRandom(seed)
      limits.windowEvents = 40
      limits.quietEvents = 10
      limits.queuedEvents = 4
      limits.sliceChanges = 6
      limits.bookmarkSeconds = 7
      state = CacheState(prefix: Things.prefix, hasIndex: true, limits)
      _ = state.apply([], upTo: 1, now: 0)
    }

    mutating func write() {
      var writes: [CacheState.Write] = []
      var revision = state.revision
      for _ in 0..<Int.random(in: 0...3, using: &random) {
        // Other resources write too.
        revision += Int64.random(in: 1...3, using: &random)
        let namespace = Bool.random(using: &random) ? "a" : "b"
        let path = "/things/\(namespace)/\(Int.random(in: 0...4, using: &random))"
        let key = Array(path.utf8)
        let old = objects[key]
        if let old, Int.random(in: 0..<4, using: &random) == 0 {
          log.append(
            StoredChange(
              kind: .delete,
              object: StoredObject(
                key: key, value: old.value, modRevision: revision, createRevision: old.createRevision)))
          objects[key] = nil
          writes.append(.delete(key, revision: revision))
          continue
        }
        let label = ["x|", "y|"].randomElement(using: &random) ?? ""
        let node = ["n1|", "n2|", "|"].randomElement(using: &random) ?? ""
        let text = Int.random(in: 0..<12, using: &random) == 0 ? "broken" : label + node + "\(revision)"
        let object = StoredObject(
          key: key, value: Array(text.utf8), modRevision: revision,
          createRevision: old?.createRevision ?? revision)
        objects[key] = object
        log.append(StoredChange(kind: .put, object: object))
        writes.append(.put(CachedObject(object, reader)))
      }
      if writes.isEmpty { revision += 1 }
      now += Int.random(in: 0...2, using: &random)
      let outcome = state.apply(writes, upTo: revision, now: now)
      // The state is ahead of what was delivered for a moment. What watchers do then must make no difference.
      if Int.random(in: 0..<20, using: &random) == 0 { beginWatch() }
      for index in watchers.indices where Int.random(in: 0..<4, using: &random) == 0 { _ = step(index) }
      outcome.deliver()
    }

    mutating func beginWatch() {
      let scope = Things.scopes.randomElement(using: &random) ?? Things.scope()
      let selection = Selection(scope, indexedPath: "node")
      let hasInitial = Bool.random(using: &random)
      // A client may have come from a replica that is ahead of this one.
      let starts =
        Bool.random(using: &random)
        ? state.window.floor...state.revision : state.revision...state.revision + 4
      let start = hasInitial ? state.revision : Int64.random(in: starts, using: &random)
      let initial = Subscriber.InitialState(
        reader: SnapshotReader(state.snapshot, selection), endsWithBookmark: true)
      let subscriber = Subscriber(selection, after: start, limits, initial: hasInitial ? initial : nil)
      state.subscribe(subscriber, bookmarks: true, now: now)
      watchers.append(Watcher(subscriber: subscriber, scope: scope, start: start, hasInitial: hasInitial))
      if Bool.random(using: &random) { _ = step(watchers.count - 1) }
    }

    /// One step, as `next` of a watcher does it. False: there is nothing to do.
    mutating func step(_ index: Int) -> Bool {
      let subscriber = watchers[index].subscriber
      switch subscriber.turn() {
      case .events(let events): watchers[index].seen += events
      case .initial(var initial):
        watchers[index].seen += initial.read()
        subscriber.resume(initial)
      case .behind(let revision):
        guard let changes = state.catchUp(subscriber, after: revision) else {
          subscriber.fail(.tooSlow)
          return true
        }
        watchers[index].seen += changes.compactMap(subscriber.selection.event)
      case .nothing: return false
      case .ended(let failure):
        watchers[index].failure = failure
        return false
      }
      return true
    }
  }

  @Test("gives every watcher exactly its part of the history, in order", arguments: 0..<20)
  func watchersFollowHistory(seed: UInt64) {
    // given watchers of all kinds that begin at any time, and read now and then
    var world = World(seed: seed)
    for _ in 0..<250 {
      world.write()
      if Int.random(in: 0..<10, using: &world.random) == 0 { world.beginWatch() }
      if let index = world.watchers.indices.randomElement(using: &world.random) {
        for _ in 0..<Int.random(in: 1...5, using: &world.random) where !world.step(index) { break }
      }
    }
    // when all have read what there is
    for index in world.watchers.indices { while world.step(index) {} }
    // then each saw what the model says, unless the window left it behind; and no bookmark told too much
    let model = Model(world.log)
    for watcher in world.watchers {
      var expected = watcher.hasInitial ? model.state(watcher.scope, at: watcher.start) : []
      let initial = expected.count
      expected += model.events(watcher.scope, after: watcher.start)
      let seen = watcher.seen.compactMap(\.text)
      if watcher.failure == nil {
        #expect(seen == expected)
      } else {
        #expect(watcher.failure == .tooSlow)
        #expect(seen == Array(expected.prefix(seen.count)))
      }
      var last = watcher.hasInitial ? 0 : watcher.start
      for event in watcher.seen.dropFirst(initial) {
        if case .bookmark = event { #expect(event.revision >= last) } else { #expect(event.revision > last) }
        last = event.revision
      }
    }
  }

  @Test("lists any state that the window reaches, by every kind of scope", arguments: 100..<105)
  func pastStates(seed: UInt64) throws {
    var world = World(seed: seed)
    for _ in 0..<60 { world.write() }
    let model = Model(world.log)
    for revision in world.state.window.floor...world.state.revision {
      var (snapshot, undo) = try #require(world.state.past(revision))
      snapshot.undo(undo, to: revision)
      for scope in Things.scopes {
        var reader = SnapshotReader(snapshot, Selection(scope, indexedPath: "node"))
        var listed: [CachedObject] = []
        while !reader.isFinished { listed += reader.read(count: 2) }
        #expect(listed.map { Model.text("+", $0.stored, $0.modRevision) } == model.state(scope, at: revision))
      }
    }
    #expect(world.state.past(world.state.window.floor - 1) == nil)
  }

  @Test("lets the window go after a while, but for a few changes")
  func windowAges() {
    var world = World(seed: 1)
    for _ in 0..<30 { world.write() }
    #expect(world.state.window.count > 10)
    world.state.trim(now: world.now + 80)
    #expect(world.state.window.count == 10)
    #expect(world.state.window.nextTrim == nil)
  }

  private func write(_ revision: Int64, to state: inout CacheState, now: Int = 0) {
    _ = state.apply([.put(Things.object(at: revision))], upTo: revision, now: now)
  }

  @Test func `writes that are known or delete nothing change nothing`() {
    var state = CacheState(prefix: Things.prefix)
    write(5, to: &state)

    #expect(state.apply([], upTo: 4, now: 0).revision == 5)
    _ = state.apply([.put(Things.object(at: 5)), .delete([1], revision: 6)], upTo: 6, now: 0)

    #expect(state.changeCount == 1 && state.window.count == 1 && state.revision == 6)
    #expect(state.past(7) == nil && state.generation == 0)
  }

  @Test func `the states of the latest lists are kept while the window reaches them`() {
    var limits = CacheLimits()
    (limits.pagedLists, limits.windowEvents) = (2, 3)
    var state = CacheState(prefix: Things.prefix, limits)
    func keep(_ revisions: Int64...) -> [Int64] {
      for revision in revisions {
        var snapshot = Snapshot()
        snapshot.revision = revision
        state.keep(snapshot)
      }
      return (0..<state.revision).filter { state.past($0)?.0.revision == $0 }
    }
    for revision in Int64(1)...5 { write(revision, to: &state) }

    #expect(keep(2, 3, 3, 1, 6) == [2, 3])
    #expect(keep(2, 4) == [2, 4])
    #expect(keep(3, 5) == [3])
    write(6, to: &state)
    #expect(keep() == [3, 5])
    write(7, to: &state)
    #expect(keep() == [5])
    state.load(state.snapshot)
    #expect(keep() == [])
  }

  @Test func `subscribers that the window has left behind are looked for once a second, if it has moved`() {
    var limits = CacheLimits()
    limits.windowEvents = 0
    var state = CacheState(prefix: Things.prefix, limits)
    let subscribers = [1, 2, 1].map { Subscriber(Things.selection(), after: $0, limits) }
    for subscriber in subscribers.prefix(2) { state.subscribe(subscriber) }

    for revision in Int64(2)...3 { write(revision, to: &state, now: 1) }
    #expect(subscribers.map(\.hasEnded) == [true, false, false])
    state.trim(now: 2)
    state.subscribe(subscribers[2])
    state.trim(now: 3)
    #expect(subscribers.map(\.hasEnded) == [true, true, false])
  }

  @Test func `the window is extended only backwards from where it begins`() {
    var state = CacheState(prefix: Things.prefix)
    write(5, to: &state)
    state.load(state.snapshot)

    let results = [(2, 4), (5, 5), (6, 5), (3, 5)].map { state.extend([], after: $0, upTo: $1, now: 0) }

    #expect(results == [false, false, false, true] && state.window.floor == 3)
  }
}

/// SplitMix64: the same numbers for the same seed.
struct SeededRandom: RandomNumberGenerator {
  private var state: UInt64

  init(_ seed: UInt64) { state = seed &* 0x9E37_79B9_7F4A_7C15 }

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var z = state
    z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
    z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
    return z ^ (z >> 31)
  }
}
