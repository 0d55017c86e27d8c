internal import KubeStorage
internal import NIOConcurrencyHelpers
internal import Synchronization

/// What is being read of the store's history, from before the cache began.
struct History: Sendable {
  var task: Task<CacheFailure?, Never>?
  /// The oldest revision that a waiting watch needs. The next read of the history starts there.
  var wanted: Int64?
  /// The window cannot be extended to before this revision.
  var oldest: Int64 = 0
  var replays = ReplayQueue()
}

extension StoreCache {
  /// In steps of `askAgain` without a batch of the store's history: how often the store must show by a read that it is
  /// alive, and the minute after which any of its calls has failed.
  private static let historySteps = (betweenReads: 50, limit: 600)
  /// Up to so many old objects are asked for one by one.
  private static let singleReads = 50

  /// Extends the event window back to `revision`. An API server that has just started can then resume the
  /// watches of one that has died, whose clients would otherwise list again. It returns without an error if
  /// the store no longer has that history.
  func reachBack(to revision: Int64, for selection: Selection) async throws(CacheFailure) {
    var hasTried = false
    while revision < state.withLockedValue({ $0.window.floor(resuming: selection) }) {
      // When an API server dies, many watches arrive at once, each with its own revision. The first starts a
      // read, and the next read goes back as far as any of the others needs.
      let task = history.withLock { history -> Task<CacheFailure?, Never>? in
        guard revision >= history.oldest, !hasTried else { return nil }
        let start = max(min(history.wanted ?? revision, revision), history.oldest)
        if let task = history.task {
          history.wanted = start
          return task
        }
        hasTried = start == revision
        history.wanted = nil
        let task = Task.detached(executorPreference: runtime.executor) { await self.extendWindow(to: start) }
        history.task = task
        return task
      }
      guard let task else { return }
      if let failure = await task.value { throw failure }
      try checkRunning()
    }
  }

  /// Returns a failure after which clients may come again.
  private func extendWindow(to start: Int64) async -> CacheFailure? {
    defer {
      history.withLock { $0.task = nil }
      scheduleTrim()
    }
    var oldest = start + 1
    do throws(StoreFailure) {
      // The window's lower end may rise meanwhile; under much load it does so all the time.
      for _ in 0..<2 {
        let end = state.withLockedValue { $0.window.floor }
        guard start < end else { return nil }
        let (found, reached) = try await storedChanges(prefix, after: start, upTo: end)
        guard reached == end else {
          state.withLockedValue { $0.includeEarlierHistory(now: clock.now) }
          break
        }
        let changes = try await withPrevious(found, at: start)
        if state.withLockedValue({ $0.extend(changes, after: start, upTo: end, now: clock.now) }) {
          return nil
        }
      }
    } catch .compacted(let left) {
      oldest = max(oldest, left)
    } catch {
      return .store(
        error == .cancelled ? .unavailable("timed out reading past events from the store") : error)
    }
    history.withLock { $0.oldest = max($0.oldest, oldest) }
    return nil
  }

  /// Returns the changes after `start`, and the revision that they reach. That is `end`, unless they would take more
  /// than half of the window.
  func storedChanges(
    _ prefix: [UInt8], after start: Int64, upTo end: Int64
  ) async throws(StoreFailure) -> (changes: [StoredChange], reached: Int64) {
    let watch = try await store.watch(prefix: prefix, after: start)
    let idleSteps = Atomic(0)
    // Where there were few changes or none, only a progress report tells that they were all.
    let asking = Task.detached(executorPreference: runtime.executor) { [runtime, store] in
      while case let steps = idleSteps.add(1, ordering: .relaxed).newValue, steps <= Self.historySteps.limit {
        if steps.isMultiple(of: Self.historySteps.betweenReads) {
          // A store that was restored from a backup would never reach the end.
          guard let revision = try? await store.currentRevision(), revision >= end else { break }
        }
        await watch.requestProgress()
        try await runtime.sleep(until: runtime.now + Self.askAgain)
      }
      watch.cancel()
    }
    defer {
      asking.cancel()
      watch.cancel()
    }
    var found: [StoredChange] = []
    var bytes = 0
    var reached = start
    while reached < end {
      switch try await watch.next() {
      case .progress(let revision): reached = max(reached, revision)
      case .changes(let changes, let revision):
        idleSteps.store(0, ordering: .relaxed)
        reached = revision
        for change in changes where change.object.modRevision <= end {
          let isFull = found.count >= limits.windowEvents / 2 || bytes >= limits.windowBytes / 2
          if isFull, let last = found.last?.object.modRevision, last < change.object.modRevision {
            return (found, last)
          }
          found.append(change)
          bytes += change.object.value.count
        }
      }
    }
    return (found, end)
  }

  /// Adds each change's previous object, which the store's watch does not send. It comes from the key's
  /// preceding change or, for the first one, from the state at `start`.
  private func withPrevious(_ changes: [StoredChange], at start: Int64) async throws(StoreFailure) -> [Change]
  {
    var seen: Set<[UInt8]> = []
    let firsts = changes.filter { seen.insert($0.object.key).inserted }
    let old = firsts.filter { $0.object.createRevision <= start }
    var versions = try await objects(Set(old.map(\.object.key)), at: start)
    let current = state.withLockedValue { $0.snapshot.objects }
    return changes.compactMap { change in
      let key = change.object.key
      let previous = versions[key]
      let object = change.kind == .put ? cached(change.object, current[key]) : nil
      versions[key] = object
      guard object != nil || previous != nil else { return nil }
      return Change(revision: change.object.modRevision, object: object, previous: previous)
    }
  }

  func objects(
    _ keys: Set<[UInt8]>, at revision: Int64
  ) async throws(StoreFailure) -> [[UInt8]: CachedObject] {
    var found: [[UInt8]: CachedObject] = [:]
    if keys.count <= Self.singleReads {
      for key in keys {
        let page = try await store.page(prefix: key, from: nil, limit: 1, revision: revision)
        if let object = page.objects.first, object.key == key { found[key] = CachedObject(object, reader) }
      }
      return found
    }
    var next: [UInt8]?
    repeat {
      let page = try await store.page(prefix: prefix, from: next, limit: Self.pageObjects, revision: revision)
      for object in page.objects where keys.contains(object.key) {
        found[object.key] = CachedObject(object, reader)
      }
      next = page.nextKey
    } while next != nil
    return found
  }
}
