internal import KubeStorage
internal import PlantedBugs

/// What a cache knows and decides: the objects, the latest changes, and who is to hear of them. Pure: time
/// comes in as seconds of any steady clock, and what must be told to subscribers comes back as deliveries.
///
/// Invariant: the window begins at or before the snapshot's revision, and each state kept for a list lies in between.
package struct CacheState: Sendable {
  /// What the store reports.
  package enum Write: Sendable {
    case put(CachedObject)
    case delete([UInt8], revision: Int64)

    var revision: Int64 {
      switch self {
      case .put(let object): object.modRevision
      case .delete(_, let revision): revision
      }
    }
  }

  /// What a batch leads to. To be passed on outside of the state's lock.
  package struct Outcome: Sendable {
    package var deliveries: [Delivery] = []
    package var bookmarks: [Subscriber] = []
    package var revision: Int64

    /// In the order of the batches, by one caller.
    package func deliver() {
      var wakeups = Wakeups()
      for delivery in deliveries { delivery.deliver(&wakeups) }
      wakeups.schedule()
      for subscriber in bookmarks { subscriber.offerBookmark(revision) }
    }
  }

  /// An older state is rebuilt by undoing at most this many changes. Beyond that, it is read from the store.
  private static let maxUndone = 10_000

  private let limits: CacheLimits
  private let prefixCount: Int
  package private(set) var snapshot: Snapshot
  package private(set) var window: EventWindow
  private(set) var subscribers: Subscribers
  /// States that lists are being read from, the latest used last. None is older than the window, so that they
  /// hold hardly any memory of their own.
  private var paged: [Snapshot] = []
  /// Changes since the start.
  package private(set) var changeCount = 0
  /// Why the store refuses to be loaded, as when a value can't be decrypted. Until a load succeeds, the
  /// snapshot is out of date and nothing is served from it.
  private(set) var refusal: String?
  private var loadCount = 0
  private var checkedFloor: (revision: Int64, second: Int) = (0, 0)

  package init(prefix: [UInt8], hasIndex: Bool = false, _ limits: CacheLimits = CacheLimits()) {
    self.limits = limits
    snapshot = Snapshot(hasIndex: hasIndex)
    prefixCount = prefix.count
    window = EventWindow(after: 0, prefixCount: prefixCount, limits)
    subscribers = Subscribers(prefix: prefix, limits)
  }

  /// 0: nothing was loaded yet.
  package var revision: Int64 { snapshot.revision }

  /// Rises whenever an object may have changed, but not with the revision alone. It is 0 while nothing is served.
  var generation: Int { loadCount > 0 && refusal == nil ? loadCount + changeCount : 0 }

  // MARK: What comes from the store

  /// Replaces the content with `loaded`. All subscribers expire, because the changes in between are unknown.
  mutating func load(_ loaded: Snapshot) {
    snapshot = loaded
    loadCount += 1
    window = EventWindow(after: loaded.revision, prefixCount: prefixCount, limits)
    paged = []
    refusal = nil
    checkInvariants()
    for subscriber in subscribers.all { subscriber.expire(oldest: loaded.revision) }
  }

  mutating func refuse(_ reason: String) {
    refusal = reason
    for subscriber in subscribers.all { subscriber.fail(.store(.refused(reason))) }
  }

  /// Applies the writes up to `revision`, which are in the order of their revisions. It skips those that it
  /// has applied.
  package mutating func apply(_ writes: [Write], upTo revision: Int64, now: Int) -> Outcome {
    let known = snapshot.revision - (PlantedStoreClientBug.watchResumesEarly.isPlanted ? 1 : 0)
    guard revision > known else {
      return Outcome(bookmarks: subscribers.takeDue(now: now), revision: snapshot.revision)
    }
    var changes: [Change] = []
    changes.reserveCapacity(writes.count)
    for write in writes where write.revision > known {
      var change = Change(revision: write.revision, object: nil, previous: nil)
      switch write {
      case .put(let object):
        change.object = object
        change.previous = snapshot.put(object)
      case .delete(let key, _):
        change.previous = snapshot.remove(key)
        if change.previous == nil { continue }
      }
      changes.append(change)
      window.append(change, now: now)
    }
    snapshot.revision = revision
    changeCount += changes.count
    trim(now: now)
    return Outcome(
      deliveries: subscribers.deliveries(of: changes, upTo: revision),
      bookmarks: subscribers.takeDue(now: now), revision: revision)
  }

  /// Trims the window, and drops the lists' states and the subscribers that need what was trimmed.
  mutating func trim(now: Int) {
    window.trim(now: now, storedBytes: snapshot.bytes)
    let floor = window.floor
    paged.removeAll { $0.revision < floor }
    checkInvariants()
    // A watcher may hold an old state while its client reads nothing; that ends when it can't go on from it.
    guard floor != checkedFloor.revision, now != checkedFloor.second else { return }
    checkedFloor = (floor, now)
    for subscriber in subscribers.all { subscriber.failIfLeftBehind(floor) }
  }

  /// Makes the window reach back to `start`. False where it no longer begins at `end`.
  mutating func extend(_ older: [Change], after start: Int64, upTo end: Int64, now: Int) -> Bool {
    guard window.floor == end, start < end else { return false }
    window.prepend(older, after: start, now: now)
    return true
  }

  mutating func includeEarlierHistory(now: Int) { window.includeEarlierHistory(now: now) }

  // MARK: Subscribers

  mutating func subscribe(
    _ subscriber: Subscriber, bookmarks: Bool = false, deadline: Int? = nil, now: Int = 0
  ) {
    subscribers.insert(subscriber, bookmarks: bookmarks, deadline: deadline, now: now)
  }

  mutating func unsubscribe(_ subscriber: Subscriber) { subscribers.remove(subscriber) }

  /// What a subscriber has missed since `revision`, or a part of it; nil where it is gone. After the last
  /// part it is live: that is decided in one step with the window's end, so nothing falls in between and
  /// nothing comes twice.
  func catchUp(_ subscriber: Subscriber, after revision: Int64) -> [Change]? {
    guard let slice = window.slice(after: revision, for: subscriber.selection) else { return nil }
    subscriber.advance(to: slice.isLast ? snapshot.revision : slice.revision, isLive: slice.isLast)
    return slice.changes
  }

  // MARK: Older states

  /// Returns a snapshot, and the changes to undo on it to get the state at `revision`. Returns nil if the
  /// window lacks them.
  func past(_ revision: Int64) -> (Snapshot, undo: [Change])? {
    if revision == snapshot.revision { return (snapshot, []) }
    if let kept = paged.last(where: { $0.revision == revision }) { return (kept, []) }
    guard revision < snapshot.revision else { return nil }
    return window.changes(after: revision, atMost: Self.maxUndone).map { (snapshot, $0) }
  }

  /// Keeps a state for the next page of a list.
  mutating func keep(_ snapshot: Snapshot) {
    guard snapshot.revision >= window.floor, snapshot.revision <= self.snapshot.revision else { return }
    paged.removeAll { $0.revision == snapshot.revision }
    if paged.count >= limits.pagedLists { paged.removeFirst() }
    paged.append(snapshot)
    checkInvariants()
  }

  private func checkInvariants() {
    assert(window.floor <= revision, "the window begins after the snapshot")
    assert(
      paged.allSatisfy { (window.floor...revision).contains($0.revision) }, "a list's state is out of range")
  }
}
