package import KubeStorage
internal import NIOConcurrencyHelpers
internal import PlantedBugs
internal import Synchronization

/// A resource's objects in step with the store, by one watch on it.
///
/// `CacheState` decides; this feeds it, one batch after the other, lets requests wait for revisions, and asks
/// the store where the cache can't answer. It starts with the first request or by `start`, and holds itself
/// until `stop`.
package final class StoreCache: ResourceCache {
  let store: any ObjectStore
  /// Begins all keys of the resource; ends in "/".
  package let prefix: [UInt8]
  let reader: AttributeReader
  let limits: CacheLimits
  let runtime: any CacheRuntime
  let clock: SecondsClock
  let onRefusal: (@Sendable (String) -> Void)?

  /// Keeps the objects, the window and the subscribers at one revision. Nothing slow is done under it:
  /// objects are made before, selectors are asked and watchers woken after.
  ///
  /// Every update reads its object here. A `Mutex` is handed to a sleeping waiter, so after one preemption all threads
  /// would queue for it.
  let state: NIOLockedValueBox<CacheState>
  /// The generation of `state`. It is stored under that lock, so no reader sees a change with the generation
  /// before it.
  private let publishedGeneration = Atomic(0)
  /// Follows `state`: a revision is reached here only after it can be read there.
  let gate = RevisionGate()
  /// The lock ensures that there is one feeding task with one watch, and that neither outlives `stop`.
  let feed = Mutex(Feed())
  /// The revision up to which all changes have been offered to the subscribers. It follows `state`.
  let delivered = Atomic<Int64>(0)
  let consumers = Mutex<[CacheConsumer]>([])
  let history = Mutex(History())
  /// Only the feed's task uses it.
  let encoder = Mutex(DeltaEncoder())
  let timer: DeadlineTimer

  /// `indexedField`: the path of a field by which many watchers select, for example "spec.nodeName" for pods;
  /// it is read from each object that comes in. `memory` is best shared by all caches of a replica.
  /// `onRefusal` gets the reason when the store refuses the feed, at most once a minute.
  package init(
    store: any ObjectStore, prefix: [UInt8], indexedField: String? = nil, limits: CacheLimits = CacheLimits(),
    memory: DerivedMemory = DerivedMemory(), runtime: any CacheRuntime = SystemRuntime(),
    attributes: @escaping @Sendable (StoredObject) -> ObjectAttributes?,
    indexedAttributes: (@Sendable (StoredObject) -> ObjectAttributes?)? = nil,
    onRefusal: (@Sendable (String) -> Void)? = nil
  ) {
    self.onRefusal = onRefusal
    self.store = store
    self.prefix = prefix
    self.limits = limits
    self.runtime = runtime
    clock = SecondsClock(runtime)
    timer = DeadlineTimer(runtime)
    reader = AttributeReader(
      indexedPath: indexedField, memory: memory, attributes: attributes, indexedAttributes: indexedAttributes)
    state = NIOLockedValueBox(CacheState(prefix: prefix, limits))
  }

  /// Whether there is a state to answer from.
  package var isReady: Bool { state.withLockedValue { $0.revision } > 0 }

  /// Why the cache can't be loaded. Meanwhile reads go to the store, and watches fail.
  package var refusal: String? { state.withLockedValue { $0.refusal } }

  /// Identifies the content without taking a lock. It is 0 while reads go to the store.
  package var generation: Int { publishedGeneration.load(ordering: .acquiring) }

  /// Every change to the objects or to the refusal goes through here.
  func changeState<Result: Sendable>(_ change: (inout CacheState) -> Result) -> Result {
    state.withLockedValue { state in
      let result = change(&state)
      publishedGeneration.store(state.generation, ordering: .releasing)
      return result
    }
  }

  package var figures: CacheFigures {
    state.withLockedValue { state in
      CacheFigures(
        revision: state.revision, objects: state.snapshot.objects.count, bytes: state.snapshot.bytes,
        storedBytes: state.snapshot.storedBytes,
        changes: state.changeCount, windowChanges: state.window.count, windowBytes: state.window.bytes,
        watchers: state.subscribers.count)
    }
  }

  // MARK: Reading

  package func get(
    _ key: [UInt8], version: VersionMatch
  ) async throws(CacheFailure) -> (object: CachedObject?, revision: Int64) {
    // This reads under the lock, because a copy of the snapshot would force the next write to copy a chunk.
    if case .any = version {
      let found = state.withLockedValue { state -> (CachedObject?, Int64)? in
        state.revision > 0 && state.refusal == nil ? (state.snapshot.objects[key], state.revision) : nil
      }
      if let found { return found }
    }
    start()
    let snapshot: Snapshot?
    var revision: Int64 = 0
    switch version {
    case .any: snapshot = nil
    // One call to the store answers this; asking it for its revision and waiting for that would take two.
    case .consistent: snapshot = nil
    case .notOlderThan: snapshot = try await newEnough(version)
    case .exact(let exact):
      snapshot = try await past(exact)
      revision = exact
    }
    if let snapshot { return (snapshot.objects[key], snapshot.revision) }
    if revision > 0 {
      let scope = CacheScope(prefix: key, isSingleKey: true)
      let page = try await storedPage(ListRequest(scope: scope, version: version), at: revision)
      return (page.items.first, page.revision)
    }
    let result: (object: StoredObject?, revision: Int64)
    do throws(StoreFailure) { result = try await store.get(key) } catch { throw .store(error) }
    if case .notOlderThan(let wanted) = version, result.revision < wanted {
      throw .tooLargeVersion(requested: wanted, current: result.revision)
    }
    let known = state.withLockedValue { $0.snapshot.objects[key] }
    return (result.object.map { cached($0, known) }, result.revision)
  }

  package func list(_ request: ListRequest) async throws(CacheFailure) -> ListPage {
    start()
    let snapshot: Snapshot?
    var revision: Int64 = 0
    if case .exact(let exact) = request.version {
      snapshot = try await past(exact)
      revision = exact
      if snapshot != nil { try await checkNotCompacted(exact) }
    } else {
      snapshot = try await newEnough(request.version)
    }
    guard let snapshot else { return try await storedPage(request, at: revision) }
    let selection = Selection(request.scope, indexedPath: reader.indexedPath)
    var reading = SnapshotReader(snapshot, selection, from: request.continueKey)
    var items: [CachedObject] = []
    while !reading.isFinished, request.limit <= 0 || items.count < request.limit {
      items += reading.read(count: request.limit > 0 ? request.limit - items.count : .max)
      if selection.hasSelector { await Task.yield() }
    }
    if !reading.isFinished { state.withLockedValue { $0.keep(snapshot) } }
    return ListPage(
      items: items, revision: snapshot.revision, continueKey: reading.isFinished ? nil : reading.next,
      remaining: reading.isFinished ? nil : reading.remaining)
  }

  func current(atLeast revision: Int64) -> Snapshot? {
    state.withLockedValue { $0.revision >= revision ? $0.snapshot : nil }
  }

  /// Returns a snapshot that is as new as `version` demands. Returns nil if the cache has not caught up in
  /// time, so that the caller reads from the store. Throws if the client must retry.
  func newEnough(_ version: VersionMatch) async throws(CacheFailure) -> Snapshot? {
    guard refusal == nil else { return nil }
    let revision: Int64
    switch version {
    case .any: revision = 1
    case .notOlderThan(let wanted), .exact(let wanted): revision = max(wanted, 1)
    case .consistent:
      guard let stored = try await storeRevision() else { return nil }
      revision = PlantedCacheBug.skipsRevisionWait.isPlanted ? 1 : stored
    }
    if let snapshot = current(atLeast: revision) { return snapshot }
    if await wait(for: revision, limits.revisionTimeout) { return state.withLockedValue { $0.snapshot } }
    if Task.isCancelled { throw .store(.cancelled) }
    // A request that began before its CRD changed still holds the old cache.
    if feed.withLock({ $0.isStopped }) { return nil }
    let current = state.withLockedValue { $0.revision }
    if current > 0, version != .consistent { throw .tooLargeVersion(requested: revision, current: current) }
    return nil
  }

  /// The state at exactly `revision`; nil where only the store may know it.
  private func past(_ revision: Int64) async throws(CacheFailure) -> Snapshot? {
    if isReady { _ = try await newEnough(.notOlderThan(revision)) }
    guard case (var snapshot, let undo)? = state.withLockedValue({ $0.past(revision) }) else { return nil }
    snapshot.undo(PlantedCacheBug.pagesFromLaterState.isPlanted ? [] : undo, to: revision)
    return snapshot
  }

  /// The cache of a quiet resource can reach back further than the store. A continue token must expire with
  /// compaction all the same, or it would work at one API server and not at the next.
  private func checkNotCompacted(_ revision: Int64) async throws(CacheFailure) {
    do throws(StoreFailure) {
      // No key has this prefix, so the store reads nothing.
      _ = try await store.page(prefix: prefix + [0], from: nil, limit: 1, revision: revision)
    } catch {
      // Any other failure leaves the cached state as good as it was.
      if case .compacted = error { throw failure(error, at: revision) }
    }
  }

  /// Returns the store's revision, or nil if that is below the cache's. The store was then restored from a
  /// backup, and the cache's content is invalid.
  private func storeRevision() async throws(CacheFailure) -> Int64? {
    let known = state.withLockedValue { $0.revision }
    do throws(StoreFailure) {
      let revision = try await store.currentRevision()
      if revision >= known { return max(revision, 1) }
      loadAnew()
      return nil
    } catch {
      throw .store(error)
    }
  }

  func checkRunning() throws(CacheFailure) {
    if Task.isCancelled { throw .store(.cancelled) }
    if feed.withLock({ $0.isStopped }) { throw .stopped }
  }

  func checkNotRefused() throws(CacheFailure) {
    if let refusal { throw .store(.refused(refusal)) }
  }

  /// Waits until the cache has reached `revision`. It requests progress notifications, because the store's
  /// watch sends nothing while the resource is quiet.
  func wait(for revision: Int64, _ timeout: Duration) async -> Bool {
    await askProgress()
    // The timer is set only after the waiter is registered, because a timer that finds no waiter does not
    // fire again.
    return await gate.wait(for: revision, until: runtime.now + timeout) {
      scheduleTick(at: runtime.now + Self.askAgain)
    }
  }

  /// The object as it is kept already, where it is the same version.
  /// - Parameter storedBytes: The size of the state that it is to be a part of, if any.
  func cached(_ object: StoredObject, _ known: CachedObject?, among storedBytes: Int = 0) -> CachedObject {
    if let known, known.modRevision == object.modRevision, known.value == object.value { return known }
    guard storedBytes > limits.wholeBytes else { return CachedObject(object, reader) }
    return CachedObject(object, reader) { value in encoder.withLock { $0.encode(value) } }
  }
}

/// What a cache holds, for metrics.
package struct CacheFigures: Sendable, Equatable {
  package var revision: Int64
  package var objects: Int
  /// The memory of the objects, including the overhead of each.
  package var bytes: Int
  /// The size of the objects' keys and values.
  package var storedBytes: Int
  /// The number of changes since the cache started.
  package var changes: Int
  package var windowChanges: Int
  package var windowBytes: Int
  package var watchers: Int
}
