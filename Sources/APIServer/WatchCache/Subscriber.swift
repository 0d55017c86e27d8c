internal import PlantedBugs
internal import Synchronization

/// One watcher as the cache sees it: what it wants, what waits for it, and how far it has come.
///
/// | Stage           | Its events come from | What follows |
/// |-----------------|----------------------|--------------|
/// | Initial         | A snapshot           | Behind, after the last object |
/// | Behind          | The event window     | Live at the window's end. Before the window's start, a replay or a failure |
/// | Awaiting replay | The store's history  | Behind, after one step |
/// | Live            | The feed's `offer`   | Behind when its queue is full, so that a slow client costs no memory |
/// | Ended           | What is still queued | Nothing. Each other stage can end |
///
/// For example, a client resumes after revision 10, and the window has 21 to 30. A replay brings 11 to 20, the window
/// brings the rest, and the subscriber is live. Its client then stops reading. The queue takes 31 to 40, but has no
/// space for 41, so the subscriber is behind at 40. When the client returns, it gets the queue, and reads the window
/// from 41. If the window has dropped 41 by then, the watch fails, because only one that was never live gets a replay.
///
/// Invariants, asserted after each change:
/// - the revision never falls, and a watch that has ended stays so;
/// - the watcher's task is suspended only while it has nothing to do;
/// - an empty queue counts no bytes.
package final class Subscriber: Sendable {
  /// The state that a watch begins with, as far as it isn't read.
  struct InitialState: Sendable {
    var reader: SnapshotReader
    var endsWithBookmark: Bool

    /// The result may be empty although more objects follow.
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

  private enum Stage {
    case initial(InitialState)
    case behind
    case awaitingReplay
    case live
    /// A watch that was cancelled has no failure.
    case ended(CacheFailure?)
  }

  private struct Inbox {
    var stage: Stage
    var events: [CacheEvent] = []
    /// The sum of the sizes of `events`.
    var bytes = 0
    /// Every event up to this revision has been taken or is in `events`, and no later one.
    var revision: Int64
    /// A bookmark is due when the watcher has caught up.
    var reportsCatchUp: Bool
    /// It began at a revision that its client named, and has not been live yet.
    var isResuming: Bool
    /// Set only while there is nothing to do: whoever changes that takes it out and resumes it.
    var waiting: Waiter?

    var isLive: Bool { if case .live = stage { true } else { false } }
    var hasEnded: Bool { if case .ended = stage { true } else { false } }

    var isIdle: Bool {
      switch stage {
      case .live, .awaitingReplay: events.isEmpty
      case .initial, .behind, .ended: false
      }
    }
  }

  /// The size of the events that the watcher takes in one turn.
  private static let turnBytes = 64 << 10

  let selection: Selection
  private let limits: CacheLimits
  /// The lock keeps the queue, the revision and the waiter consistent. It may be taken while the cache's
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
      Inbox(
        stage: initial.map(Stage.initial) ?? .behind, revision: revision, reportsCatchUp: reportsCatchUp,
        isResuming: isResuming))
  }

  /// Every change to the inbox goes through here.
  @inline(__always)
  private func update<Value: Sendable>(_ change: (inout Inbox) -> Value) -> Value {
    inbox.withLock { inbox in
      let (revision, hadEnded) = (inbox.revision, inbox.hasEnded)
      let value = change(&inbox)
      assert(inbox.revision >= revision && (inbox.hasEnded || !hadEnded), "a watch must not go back")
      assert(inbox.waiting == nil || inbox.isIdle, "a watcher with something to do must be woken")
      assert(inbox.events.isEmpty ? inbox.bytes == 0 : inbox.bytes >= 0, "the queue's size is wrong")
      return value
    }
  }

  // MARK: The watcher's side

  func turn() -> Turn {
    update { inbox in
      if !inbox.events.isEmpty { return .events(Self.take(&inbox)) }
      switch inbox.stage {
      case .initial(let initial):
        inbox.stage = .behind
        return .initial(initial)
      case .behind: return .behind(after: inbox.revision)
      case .awaitingReplay, .live: return .nothing
      case .ended(let failure): return .ended(failure)
      }
    }
  }

  /// Returns the events for an outlet. If one is large, all are left to the watcher's task.
  func takeEvents() -> [CacheEvent]? {
    update { inbox in
      if inbox.bytes > CacheEvent.largeBytes, inbox.events.contains(where: \.isLarge) { return nil }
      return inbox.events.isEmpty ? nil : Self.take(&inbox)
    }
  }

  private static func take(_ inbox: inout Inbox) -> [CacheEvent] {
    guard inbox.bytes > turnBytes else {
      inbox.bytes = 0
      return exchange(&inbox.events, with: [])
    }
    var (count, size) = (0, 0)
    while size < turnBytes {
      size += inbox.events[count].size
      count += 1
    }
    inbox.bytes -= size
    defer { inbox.events.removeFirst(count) }
    return Array(inbox.events[..<count])
  }

  func resume(_ initial: InitialState) {
    guard !initial.reader.isFinished else { return }
    update { inbox in
      if !inbox.hasEnded { inbox.stage = .initial(initial) }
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
    let isIdle = update { inbox in
      guard inbox.isIdle else { return false }
      inbox.waiting = waiter
      return true
    }
    if !isIdle { waiter.continuation.resume() }
  }

  func cancel() {
    let waiting = update { inbox in
      (inbox.stage, inbox.events, inbox.bytes) = (.ended(nil), [], 0)
      return inbox.waiting.take()?.continuation
    }
    waiting?.resume()
  }

  // MARK: The cache's side

  /// The watcher has read the window up to `revision`. `isLive`: that is all there is, and changes will be
  /// offered.
  func advance(to revision: Int64, isLive: Bool) {
    update { inbox in
      guard !inbox.hasEnded else { return }
      inbox.revision = max(inbox.revision, revision)
      guard isLive else { return }
      (inbox.stage, inbox.isResuming) = (.live, false)
      if exchange(&inbox.reportsCatchUp, with: false) {
        inbox.events.append(.bookmark(revision: inbox.revision, endsInitialEvents: false))
      }
    }
  }

  /// Makes `wait` last until the next call of `replay`, or the end of the watch.
  func expectReplay() {
    update { if !$0.hasEnded { $0.stage = .awaitingReplay } }
  }

  /// Queues the events up to `revision` that were read from the store for a watcher that is behind.
  func replay(_ events: [CacheEvent], upTo revision: Int64) {
    let waiting = update { inbox -> Waiter? in
      guard !inbox.hasEnded else { return nil }
      assert(!inbox.isLive, "a live watcher needs no replay")
      inbox.stage = .behind
      inbox.revision = revision
      inbox.events += events
      inbox.bytes += events.reduce(0) { $0 + $1.size }
      return inbox.waiting.take()
    }
    waiting?.continuation.resume()
  }

  /// Queues the changes up to `revision`. `plain` has their events for a watcher without a selector. Returns
  /// the watcher's task if it has to be woken.
  func offer(_ changes: [Change], plain: Delivery.Plain, upTo revision: Int64) -> Waiter? {
    update { inbox in
      guard inbox.isLive, revision > inbox.revision, let first = changes.first else { return nil }
      var (events, bytes) = (plain.events, plain.bytes)
      if !selection.isByKey || first.revision <= inbox.revision {
        events = changes.compactMap { $0.revision > inbox.revision ? selection.event(of: $0) : nil }
        bytes = events.reduce(0) { $0 + $1.size }
      }
      if PlantedCacheBug.dropsEvent.isPlanted, events.count > 1 { bytes -= events.removeFirst().size }
      guard !events.isEmpty else {
        inbox.revision = revision
        return nil
      }
      let count = inbox.events.count + events.count
      if !inbox.events.isEmpty, count > limits.queuedEvents || inbox.bytes + bytes > limits.queuedBytes {
        inbox.stage = .behind
        return nil
      }
      inbox.revision = revision
      // Watchers that keep up share one array.
      if inbox.events.isEmpty { inbox.events = events } else { inbox.events += events }
      inbox.bytes += bytes
      return inbox.waiting.take()
    }
  }

  /// Queues a bookmark at `revision`, up to which all changes must have been offered. Returns whether it was
  /// queued.
  @discardableResult
  func offerBookmark(_ revision: Int64) -> Bool {
    let (isQueued, waiting) = update { inbox -> (Bool, UnsafeContinuation<Void, Never>?) in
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
      if case .behind = $0.stage, $0.events.isEmpty { $0.revision } else { nil }
    }
  }

  var isResuming: Bool { inbox.withLock { $0.isResuming } }
  var hasEnded: Bool { inbox.withLock { $0.hasEnded } }

  /// Ends the watch, after what is queued.
  func fail(_ failure: CacheFailure) {
    let waiting = update { inbox in
      if !inbox.hasEnded { inbox.stage = .ended(failure) }
      return inbox.waiting.take()?.continuation
    }
    waiting?.resume()
  }

  /// Ends the watch, because the history that it needs is gone. The failure names the revision that it had
  /// reached.
  func expire(oldest: Int64) {
    fail(.expired(requested: inbox.withLock { $0.revision }, oldest: oldest))
  }

  /// Fails where it needs changes from before `floor`, which are gone.
  func failIfLeftBehind(_ floor: Int64) {
    if inbox.withLock({ !$0.isLive && !$0.isResuming && $0.revision < floor }) { fail(.tooSlow) }
  }
}
