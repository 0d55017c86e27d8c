internal import KubeStorage
internal import NIOConcurrencyHelpers
internal import Synchronization

/// Serves a resuming watcher the `EvictedChanges` from the store's history.
extension StoreCache {
  /// How many previous versions a step reads at once, and in all.
  private static let concurrentReads = 16
  private static let maxReads = 1024

  /// Advances a subscriber that is behind the window by one bounded step, or fails it.
  ///
  /// One that gets no turn within `revisionTimeout` expires, so that its client lists and does not stay stale.
  func replay(to subscriber: Subscriber, after start: Int64, limiter: (any CatchUpLimiter)? = nil) async {
    let selection = subscriber.selection
    let (oldest, end, partition, isConcerned) = state.withLockedValue { state in
      let evicted = state.window.evicted
      let current = selection.isSingleKey ? state.snapshot.objects[selection.prefix] : nil
      return (
        state.window.floor(resuming: selection), state.window.floor, evicted.partition(of: selection.prefix),
        (current?.modRevision ?? .max) > start && evicted.mayConcern(selection, after: start)
      )
    }
    // Another watcher may have extended the window meanwhile.
    guard start < end else { return }
    guard subscriber.isResuming, start >= oldest else { return subscriber.fail(.tooSlow) }
    guard isConcerned else { return subscriber.replay([], upTo: end) }
    let request = ReplayQueue.Request(subscriber: subscriber, partition: partition, start: start, end: end)
    guard let limiter else { return await awaitStep(request) }
    if await !limiter.replay({ await awaitStep(request) }) { subscriber.fail(.tooSlow) }
  }

  private func awaitStep(_ request: ReplayQueue.Request) async {
    let (subscriber, end) = (request.subscriber, request.end)
    subscriber.expectReplay()
    if history.withLock({ $0.replays.admit(request) }) {
      Task.detached(executorPreference: runtime.executor) { await self.runReplays(from: request) }
      return await subscriber.wait()
    }
    let timeout = Task.detached(executorPreference: runtime.executor) { [self] in
      try await runtime.sleep(until: runtime.now + limits.revisionTimeout)
      if history.withLock({ $0.replays.remove(request) }) { subscriber.expire(oldest: end) }
    }
    await subscriber.wait()
    timeout.cancel()
    if subscriber.hasEnded { _ = history.withLock { $0.replays.remove(request) } }
  }

  private func runReplays(from first: ReplayQueue.Request) async {
    var next: ReplayQueue.Request? = first
    while let request = next {
      if !request.subscriber.hasEnded { await replayStep(request) }
      next = history.withLock { $0.replays.finish(request) }
    }
  }

  private func replayStep(_ first: ReplayQueue.Request) async {
    var requests = [first]
    do throws(StoreFailure) {
      let (found, end) = try await storedChanges(
        first.subscriber.selection.prefix, after: first.start, upTo: first.end)
      requests += history.withLock { $0.replays.takeSharing(first, upTo: end) }
      let (changes, reached) = try await replayedChanges(
        found, after: first.start, upTo: end, for: requests.map(\.subscriber))
      for request in requests {
        let unseen = changes.drop { $0.revision <= request.start }
        request.subscriber.replay(
          unseen.compactMap(request.subscriber.selection.event), upTo: max(reached, request.start))
        await Task.yield()
      }
    } catch {
      for request in requests {
        switch error {
        case .compacted(let oldest): request.subscriber.expire(oldest: oldest)
        case .refused: request.subscriber.fail(.store(error))
        // This ends the watch without an error event, so its client resumes and does not list.
        default: request.subscriber.fail(.tooSlow)
        }
      }
    }
  }

  /// Adds the previous versions that the subscribers need. It stops before `end` if they are too many or too large.
  private func replayedChanges(
    _ found: [StoredChange], after start: Int64, upTo end: Int64, for subscribers: [Subscriber]
  ) async throws(StoreFailure) -> (changes: [Change], reached: Int64) {
    let widest = subscribers.first { !$0.selection.isSingleKey } ?? subscribers[0]
    let found = found.filter { widest.selection.contains($0.object.key) }
    // Without a selector, an update's event depends only on the existence of a previous version.
    let isByKey = subscribers.allSatisfy { $0.selection.isByKey }
    var seen: Set<[UInt8]> = []
    let firsts = found.filter { seen.insert($0.object.key).inserted }
    let old = firsts.filter { $0.kind == .delete || (!isByKey && $0.object.createRevision <= start) }
    var unread = ArraySlice(old.map(\.object.key))
    var versions: [[UInt8]: CachedObject] = [:]
    var changes: [Change] = []
    var bytes = 0
    for change in found {
      let (key, revision) = (change.object.key, change.object.modRevision)
      if key == unread.first {
        let isFull = bytes > limits.windowBytes / 2 || old.count - unread.count >= Self.maxReads
        if isFull, let last = changes.last?.revision, last < revision { return (changes, last) }
        if subscribers.allSatisfy({ $0.hasEnded }) { throw .cancelled }
        for object in try await readConcurrently(unread.prefix(Self.concurrentReads), at: start) {
          versions[object.key] = object
          bytes += object.valueCount
        }
        unread = unread.dropFirst(Self.concurrentReads)
      }
      let object = change.kind == .put ? CachedObject(change.object, reader) : nil
      var previous = exchange(&versions[key], with: object)
      if previous == nil, object?.createRevision != revision { previous = object }
      guard object != nil || previous != nil else { continue }
      changes.append(Change(revision: revision, object: object, previous: previous))
    }
    return (changes, end)
  }

  private func readConcurrently(
    _ keys: ArraySlice<[UInt8]>, at revision: Int64
  ) async throws(StoreFailure) -> [CachedObject] {
    let reads = keys.map { key in
      Task.detached(executorPreference: runtime.executor) { () -> Result<CachedObject?, StoreFailure> in
        do throws(StoreFailure) {
          return .success(try await self.objects([key], at: revision)[key])
        } catch {
          return .failure(error)
        }
      }
    }
    var found: [CachedObject] = []
    for read in reads {
      if let object = try await read.value.get() { found.append(object) }
    }
    return found
  }
}
