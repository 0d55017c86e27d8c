internal import PlantedBugs
internal import Synchronization

/// One watcher as the cache sees it: what it wants, what waits for it, and how far it has come.
///
/// It is in one of three stages: it reads the state that it began with; it reads the event window, from
/// behind; or it is live, and is handed changes as they come. A live one whose queue is full falls back to
/// the second stage, so that a slow client costs no memory, and fails only when the window has left it
/// behind. One that resumes from a revision may first read evicted changes from the store.
package final class Subscriber: Sendable {
  /// The state that a watch begins with, as far as it isn't read.
  struct InitialState: Sendable {
    var reader: SnapshotReader
    var endsWithBookmark: Bool

    /// None may come though there is more.
    mutating func read() -> [CacheEvent] {
      var events = reader.read(count: 500, bytes: 64 << 10).map(CacheEvent.added)
      if reader.isFinished, endsWithBookmark {
        events.append(.bookmark(revision: reader.snapshot.revision, endsInitialEvents: true))
      }
      return events
    }
  }

  /// What the watcher's next step is.
  enum Turn {
    case events([CacheEvent])
    /// Read from it, then give it back with `resume`.
    case initial(InitialState)
    case behind(after: Int64)
    case nothing
    case ended(CacheFailure?)
  }

  /// The watcher's suspended task. Whoever holds this value must resume it or pass it to `suspendIfIdle`, once.
  /// The continuation is unchecked, because copying a checked one costs more than the rest of an event's delivery.
  struct Waiter: Sendable {
    let continuation: UnsafeContinuation<Void, Never>
    let outlet: EventOutlet?
  }

  private struct Inbox {
    var events: [CacheEvent] = []
    var bytes = 0
    /// All up to here was taken or is in `events`; what comes later isn't.
    var revision: Int64
    var initial: InitialState?
    /// A bookmark is due when the watcher has caught up.
    var reportsCatchUp: Bool
    /// It began at a revision that its client named, and has not been live yet.
    var isResuming: Bool
    /// It waits for a call of `replay`.
    var awaitsReplay = false
    var isLive = false
    var isCancelled = false
    /// Told when `events` has been taken.
    var failure: CacheFailure?
    /// Set only while there is nothing to do: whoever changes that takes it out and resumes it.
    var waiting: Waiter?

    var isIdle: Bool { (isLive || awaitsReplay) && events.isEmpty && failure == nil && !isCancelled }

    mutating func end() -> UnsafeContinuation<Void, Never>? {
      isLive = false
      initial = nil
      return waiting.take()?.continuation
    }
  }

  /// So much is handed over at once.
  private static let turnBytes = 64 << 10

  let selection: Selection
  private let limits: CacheLimits
  /// Keeps the queue in step with `revision`, and the sleeper with both. It may be taken while the cache's
  /// state is locked, never the other way round.
  private let inbox: Mutex<Inbox>

  /// Begins after `revision`, or with a state and then after that.
  init(
    _ selection: Selection, after revision: Int64, _ limits: CacheLimits, initial: InitialState? = nil,
    reportsCatchUp: Bool = false, isResuming: Bool = false
  ) {
    self.selection = selection
    self.limits = limits
    inbox = Mutex(
      Inbox(revision: revision, initial: initial, reportsCatchUp: reportsCatchUp, isResuming: isResuming))
  }

  // MARK: The watcher's side

  func turn() -> Turn {
    inbox.withLock { inbox in
      if inbox.isCancelled { return .ended(nil) }
      if !inbox.events.isEmpty { return .events(Self.take(&inbox)) }
      if let failure = inbox.failure { return .ended(failure) }
      if let initial = inbox.initial.take() { return .initial(initial) }
      return inbox.isLive ? .nothing : .behind(after: inbox.revision)
    }
  }

  /// Returns the events for an outlet. If one is large, all are left to the watcher's task.
  func takeEvents() -> [CacheEvent]? {
    inbox.withLock { inbox in
      if inbox.bytes > CacheEvent.largeBytes, inbox.events.contains(where: \.isLarge) { return nil }
      return inbox.events.isEmpty ? nil : Self.take(&inbox)
    }
  }

  private static func take(_ inbox: inout Inbox) -> [CacheEvent] {
    var size = 0
    var end: Int?
    if inbox.bytes >= turnBytes {
      end = inbox.events.firstIndex { event in
        defer { size += event.size }
        return size >= turnBytes
      }
    }
    guard let end else {
      inbox.bytes = 0
      let events = inbox.events
      inbox.events = []
      return events
    }
    inbox.bytes -= size - inbox.events[end].size
    let events = Array(inbox.events[..<end])
    inbox.events.removeFirst(end)
    return events
  }

  func resume(_ initial: InitialState) {
    guard !initial.reader.isFinished else { return }
    inbox.withLock { inbox in
      if !inbox.isCancelled, inbox.failure == nil { inbox.initial = initial }
    }
  }

  /// Returns when there may be something to do; ends the watch when the calling task is cancelled.
  func wait(outlet: EventOutlet? = nil) async {
    await withTaskCancellationHandler {
      await withUnsafeContinuation { suspendIfIdle(Waiter(continuation: $0, outlet: outlet)) }
    } onCancel: {
      cancel()
    }
  }

  /// Resumes the task if there is something to do, and else keeps it until there is.
  func suspendIfIdle(_ waiter: Waiter) {
    let isIdle = inbox.withLock { inbox in
      guard inbox.isIdle else { return false }
      inbox.waiting = waiter
      return true
    }
    if !isIdle { waiter.continuation.resume() }
  }

  func cancel() {
    let waiting = inbox.withLock { inbox in
      inbox.isCancelled = true
      inbox.events = []
      return inbox.end()
    }
    waiting?.resume()
  }

  // MARK: The cache's side

  /// The watcher has read the window up to `revision`. `isLive`: that is all there is, and changes will be
  /// offered.
  func advance(to revision: Int64, isLive: Bool) {
    inbox.withLock { inbox in
      guard !inbox.isCancelled, inbox.failure == nil else { return }
      inbox.revision = max(inbox.revision, revision)
      inbox.isLive = isLive
      if isLive { inbox.isResuming = false }
      if isLive, inbox.reportsCatchUp {
        inbox.reportsCatchUp = false
        inbox.events.append(.bookmark(revision: inbox.revision, endsInitialEvents: false))
      }
    }
  }

  /// Makes `wait` last until the next call of `replay`, or the end of the watch.
  func expectReplay() { inbox.withLock { $0.awaitsReplay = true } }

  /// Queues the events up to `revision` that were read from the store for a watcher that is behind.
  func replay(_ events: [CacheEvent], upTo revision: Int64) {
    let waiting = inbox.withLock { inbox -> Waiter? in
      guard !inbox.isCancelled, inbox.failure == nil else { return nil }
      assert(!inbox.isLive && revision >= inbox.revision, "a replay must continue where the watcher is")
      inbox.awaitsReplay = false
      inbox.revision = revision
      inbox.events += events
      inbox.bytes += events.reduce(0) { $0 + $1.size }
      return inbox.waiting.take()
    }
    waiting?.continuation.resume()
  }

  /// Hands over what happened up to `revision`. `plain` are the events as who selects by key alone sees them.
  /// Returns the watcher's task if it has to be woken.
  func offer(_ changes: [Change], plain: Delivery.Plain, upTo revision: Int64) -> Waiter? {
    inbox.withLock { inbox in
      guard inbox.isLive, revision > inbox.revision, !changes.isEmpty else { return nil }
      var (events, bytes) = (plain.events, plain.bytes)
      if !selection.isByKey || changes[0].revision <= inbox.revision {
        events = changes.compactMap { $0.revision > inbox.revision ? selection.event(of: $0) : nil }
        bytes = events.reduce(0) { $0 + $1.size }
      }
      if PlantedCacheBug.dropsEvent.isPlanted, events.count > 1 { events.removeFirst() }
      guard !events.isEmpty else {
        inbox.revision = revision
        return nil
      }
      let count = inbox.events.count + events.count
      if !inbox.events.isEmpty, count > limits.queuedEvents || inbox.bytes + bytes > limits.queuedBytes {
        inbox.isLive = false
        return nil
      }
      inbox.revision = revision
      // Watchers that keep up share one array.
      if inbox.events.isEmpty { inbox.events = events } else { inbox.events += events }
      inbox.bytes += bytes
      return inbox.waiting.take()
    }
  }

  /// Tells how far all was delivered: `revision`, when all up to there was offered. Returns whether the
  /// bookmark was queued.
  @discardableResult
  func offerBookmark(_ revision: Int64) -> Bool {
    let (isQueued, waiting) = inbox.withLock { inbox -> (Bool, UnsafeContinuation<Void, Never>?) in
      guard inbox.isLive, revision >= inbox.revision else { return (false, nil) }
      inbox.revision = revision
      inbox.events.append(.bookmark(revision: revision, endsInitialEvents: false))
      return (true, inbox.waiting.take()?.continuation)
    }
    waiting?.resume()
    return isQueued
  }

  /// The revision after which it reads the window next, or nil if it has anything else to do first.
  var catchUpPosition: Int64? {
    inbox.withLock {
      $0.isLive || $0.isCancelled || $0.failure != nil || !$0.events.isEmpty ? nil : $0.revision
    }
  }

  var isResuming: Bool { inbox.withLock { $0.isResuming } }
  var hasEnded: Bool { inbox.withLock { $0.isCancelled || $0.failure != nil } }

  /// Ends the watch, after what is queued.
  func fail(_ failure: CacheFailure) {
    let waiting = inbox.withLock { inbox in
      if inbox.failure == nil { inbox.failure = failure }
      return inbox.end()
    }
    waiting?.resume()
  }

  /// The history that it can go on from ends: an own failure for each, as it tells how far the watcher had
  /// come.
  func expire(oldest: Int64) {
    fail(.expired(requested: inbox.withLock { $0.revision }, oldest: oldest))
  }

  /// Fails where it needs changes from before `floor`, which are gone.
  func failIfLeftBehind(_ floor: Int64) {
    if inbox.withLock({ !$0.isLive && !$0.isResuming && $0.revision < floor }) { fail(.tooSlow) }
  }
}
