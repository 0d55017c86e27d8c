internal import KubeStorage
internal import NIOConcurrencyHelpers
internal import Synchronization
internal import Timing

/// The one task that brings the store's changes in. Its states follow from the fields:
///
/// | State     | Condition      | What the task does |
/// |-----------|----------------|--------------------|
/// | Unstarted | `task == nil`  | Nothing. The first request starts it |
/// | Loading   | `mustLoad`     | Reads all objects at one revision, and then expires every subscriber |
/// | Resuming  | `watch == nil` | Backs off after a failure, and watches the store from the cache's revision |
/// | Following | `watch != nil` | Applies each batch, releases the requests that wait for it, and delivers it |
/// | Stopped   | `isStopped`    | Ends |
///
/// For example, the store's watch fails when the cache is at revision 50. The feed resumes after 50, and no subscriber
/// notices. If the store has compacted up to 60 meanwhile, that watch fails too, and the feed loads revision 70. The
/// changes in between are unknown, so the subscribers expire and their clients list again.
struct Feed: Sendable {
  var task: Task<Void, Never>?
  var watch: (any StoreWatch)?
  /// A progress report was asked for and hasn't come.
  var isAsked = false
  /// Whether all objects must be loaded, because the cache is empty or no watch can resume from its revision.
  var mustLoad = true
  var isStopped = false
}

extension StoreCache {
  /// While somebody waits for a revision, the store is asked again after this long.
  static let askAgain: Duration = .milliseconds(100)
  private static let backoff = Backoff(initial: .milliseconds(40), maximum: .seconds(5))

  /// Begins to fill the cache, if that hasn't begun.
  package func start() {
    feed.withLock { feed in
      guard feed.task == nil, !feed.isStopped else { return }
      feed.task = Task.detached(executorPreference: runtime.executor) { await self.run() }
    }
  }

  /// Stops the cache for good. Watches fail with `stopped`, and reads of a later revision go to the store.
  package func stop() {
    let (task, watch) = feed.withLock { feed in
      feed.isStopped = true
      return (feed.task, feed.watch)
    }
    task?.cancel()
    watch?.cancel()
    timer.cancel()
    gate.close()
    for subscriber in state.withLockedValue({ $0.subscribers.all }) { subscriber.fail(.stopped) }
  }

  /// Reloads all objects. Call it if the cache differs from the store in a way that no watch reports, as
  /// after a restore.
  func loadAnew() {
    let watch = feed.withLock { feed in
      feed.mustLoad = true
      return feed.watch
    }
    watch?.cancel()
  }

  private func run() async {
    var failures = 0
    var nextReport = runtime.now
    while !feed.withLock({ $0.isStopped }) {
      do throws(StoreFailure) {
        if feed.withLock({ $0.mustLoad }) { try await load() }
        try await follow { failures = 0 }
      } catch {
        switch error {
        case .compacted, .futureRevision: feed.withLock { $0.mustLoad = true }
        case .refused(let reason):
          // A watch that was refused can be resumed without a gap, so only a refused load outdates the state.
          if feed.withLock({ $0.mustLoad }) { changeState { $0.refuse(reason) } }
          guard nextReport <= runtime.now else { break }
          nextReport = runtime.now + .seconds(60)
          onRefusal?(reason)
        default: break
        }
        failures += 1
        let pause = Self.backoff.delay(afterFailures: failures)
        try? await runtime.sleep(until: runtime.now + pause * runtime.jitter())
      }
    }
  }

  /// Reads all objects at one revision. Those that are known already are not kept twice.
  private func load() async throws(StoreFailure) {
    let known = state.withLockedValue { $0.snapshot.objects }
    var loaded = Snapshot(hasIndex: reader.indexedPath != nil)
    var next: [UInt8]?
    repeat {
      let page = try await store.page(
        prefix: prefix, from: next, limit: Self.pageObjects, revision: loaded.revision)
      loaded.revision = page.revision
      for object in page.objects {
        loaded.append(cached(object, known[object.key], among: loaded.storedBytes))
      }
      next = page.nextKey
    } while next != nil
    changeState { state in
      state.load(loaded)
      delivered.store(loaded.revision, ordering: .releasing)
    }
    feed.withLock { $0.mustLoad = false }
    history.withLock { $0.oldest = 0 }
    gate.reach(loaded.revision)
  }

  private func openWatch() async throws(StoreFailure) -> any StoreWatch {
    let watch = try await store.watch(prefix: prefix, after: state.withLockedValue { $0.revision })
    guard let delay = limits.deliveryDelay else { return watch }
    return DelayedStoreWatch(watch, by: delay, on: runtime)
  }

  private func follow(_ noteSuccess: () -> Void) async throws(StoreFailure) {
    let watch = try await openWatch()
    let mayRun = feed.withLock { feed in
      guard !feed.isStopped, !feed.mustLoad else { return false }
      feed.watch = watch
      feed.isAsked = false
      return true
    }
    defer {
      feed.withLock { $0.watch = nil }
      watch.cancel()
    }
    guard mayRun else { return }
    if gate.hasWaiters { await askProgress() }
    while true {
      await receive(try await watch.next())
      noteSuccess()
    }
  }

  private func receive(_ event: StoreWatchEvent) async {
    var writes: [CacheState.Write] = []
    let reached: Int64
    switch event {
    case .changes(let changes, let revision):
      reached = revision
      let storedBytes = state.withLockedValue { $0.snapshot.storedBytes }
      writes = changes.map { change in
        change.kind == .delete
          ? .delete(change.object.key, revision: change.object.modRevision)
          : .put(cached(change.object, nil, among: storedBytes))
      }
    case .progress(let revision): reached = revision
    }
    let now = clock.now
    let (outcome, hasRisen) = changeState { state in
      let before = state.revision
      return (state.apply(writes, upTo: reached, now: now), state.revision > before)
    }
    gate.reach(outcome.revision)
    outcome.deliver()
    delivered.store(outcome.revision, ordering: .releasing)
    if writes.isEmpty {
      feed.withLock { $0.isAsked = false }
      // The report may be from before the revision that somebody waits for. Where it brings nothing new, the
      // member that it comes from is behind, and the timer asks again.
      if hasRisen, gate.hasWaiters { await askProgress() }
    } else {
      scheduleTrim()
    }
  }

  func askProgress() async {
    let watch = feed.withLock { feed -> (any StoreWatch)? in
      guard let watch = feed.watch, !feed.isAsked else { return nil }
      feed.isAsked = true
      return watch
    }
    await watch?.requestProgress()
  }

  // MARK: Timers

  func scheduleTick(at time: ContinuousClock.Instant) {
    timer.set(time) { [weak self] in await self?.tick() }
  }

  /// Call this when the window has grown, because a quiet resource has no later write that would trim it.
  func scheduleTrim() { scheduleTick(at: clock.instant(of: clock.now + limits.windowSeconds)) }

  /// Times out waiting requests, requests progress for waiters and bookmarks, and trims the window. Returns
  /// the time of the next tick, or nil if none is needed.
  private func tick() async -> ContinuousClock.Instant? {
    gate.expire(runtime.now)
    if feed.withLock({ $0.isStopped }) { return nil }
    let now = clock.now
    let (trim, bookmark) = state.withLockedValue { state in
      state.trim(now: now)
      return (state.window.nextTrim, state.subscribers.nextBookmark)
    }
    let isAwaited = gate.hasWaiters
    var next: [ContinuousClock.Instant] = []
    // Bookmarks are sent with the next report of the store, so that they say something new.
    if isAwaited || bookmark.map({ $0 <= now }) ?? false {
      feed.withLock { $0.isAsked = false }
      await askProgress()
      next.append(runtime.now + (isAwaited ? Self.askAgain : .seconds(1)))
    }
    if let bookmark { next.append(clock.instant(of: max(bookmark, now + 1))) }
    if let trim { next.append(clock.instant(of: max(trim, now + 10))) }
    return next.min()
  }
}
