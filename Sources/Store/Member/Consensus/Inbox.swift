internal import Keyspace
internal import NIOCore
internal import Raft

/// What other threads hand to the consensus loop, and the rules for when that is worth waking it.
///
/// A wake-up costs more than a request does, so the requests of one turn of a client loop share one, and most
/// reports of the applier wait for the loop's next turn. Under load, requests also wait for their `Crowd`.
///
/// Invariant: while there are requests, `areRequestsDue` is set, or the loop of each is in `gathering` or
/// `timers`. So no request depends on another client loop, which may be stalled.
struct Inbox {
  /// What the caller must do after adding something.
  enum Action: Equatable {
    case nothing
    /// Schedule a call of `take` on the consensus loop.
    case wake
    /// Call `endTurn` at the end of the current turn of the request's event loop.
    case finishTurn
    /// Call `timerFired` on the request's event loop after so many nanoseconds.
    case setTimer(UInt64)
  }

  struct Contents {
    var events: [LoopEvent] = []
    var proposals: [PendingProposal] = []
    var reads: [PendingRead] = []
  }

  /// Bounds what clients can pile up in memory; beyond it requests are refused at once.
  static let proposalBytesLimit = 128 << 20
  /// A long turn hands over what it has at these sizes, so that the later stages work meanwhile.
  static let batchCount = 256
  static let batchBytes = 256 << 10
  /// The longest that a request waits for its crowd, in nanoseconds.
  static let maxWait: UInt64 = 4_000_000

  private var contents = Contents()
  /// The client loops that have added requests in their current turn.
  private var gathering: [ObjectIdentifier] = []
  private var gatheredBytes = 0
  private var areRequestsDue = false
  /// When the requests stop waiting for their crowd.
  private var waitsUntil: MonotonicTime?
  /// The client loops that have yet to call `timerFired`.
  private var timers: [ObjectIdentifier] = []
  /// Reads and proposals take different times, and one kind must not wait for a crowd of the other.
  private var crowds = (proposals: Crowd(), reads: Crowd())
  /// The requests that were accepted and have no response yet.
  private var outstanding = (proposals: 0, reads: 0)
  private var isWaking = false
  private var awaitsApply = false
  /// The size of the proposals that were accepted and have no response yet.
  private var proposalBytes = 0
  private(set) var isClosed = false
  /// The newest index that the applier has reported, which the consensus loop may not have seen yet.
  private(set) var appliedIndex: LogIndex = 0

  /// Whether every request that was accepted has its response.
  var isIdle: Bool { outstanding == (0, 0) && proposalBytes == 0 }

  var size: QueueSize { QueueSize(name: "inbox", bytes: proposalBytes, limit: Self.proposalBytesLimit) }

  // MARK: Other threads

  /// Returns nil if the inbox is closed.
  mutating func add(_ event: consuming LoopEvent) -> Action? {
    guard !isClosed else { return nil }
    var mayWait = false
    if case .applied(let news) = event {
      appliedIndex = news.position.appliedIndex
      mayWait = !news.isUrgent && !awaitsApply
    }
    contents.events.append(event)
    return mayWait ? .nothing : wake()
  }

  mutating func add(_ proposal: consuming PendingProposal) -> Result<Action, RequestError> {
    guard !isClosed else { return .failure(.stopping) }
    let (size, loop) = (proposal.size, ObjectIdentifier(proposal.eventLoop))
    guard proposalBytes + size <= Self.proposalBytesLimit else { return .failure(.overloaded) }
    proposalBytes += size
    gatheredBytes += size
    outstanding.proposals += 1
    contents.proposals.append(proposal)
    return .success(gather(on: loop))
  }

  /// Returns nil if the inbox is closed.
  mutating func add(_ read: consuming PendingRead) -> Action? {
    guard !isClosed else { return nil }
    let loop = ObjectIdentifier(read.eventLoop)
    outstanding.reads += 1
    contents.reads.append(read)
    return gather(on: loop)
  }

  mutating func endTurn(of loop: ObjectIdentifier, at now: MonotonicTime) -> Action {
    gathering.removeAll { $0 == loop }
    return releaseIfDue(on: loop, at: now)
  }

  mutating func timerFired(on loop: ObjectIdentifier, at now: MonotonicTime) -> Action {
    timers.removeAll { $0 == loop }
    return releaseIfDue(on: loop, at: now)
  }

  /// Makes room for other proposals, once these have their response.
  mutating func complete(proposals count: Int, bytes: Int) {
    outstanding.proposals -= count
    proposalBytes -= bytes
  }

  mutating func complete(reads count: Int) {
    outstanding.reads -= count
  }

  /// Requests of both kinds count towards either crowd, because clients alternate between the kinds.
  private mutating func releaseIfDue(on loop: ObjectIdentifier, at now: MonotonicTime) -> Action {
    let waiting = contents.proposals.count + contents.reads.count
    guard waiting > 0, !areRequestsDue else { return .nothing }
    crowds.proposals.observe(outstanding: outstanding.proposals, at: now)
    crowds.reads.observe(outstanding: outstanding.reads, at: now)
    let deadline = waitsUntil ?? now.advanced(by: Self.maxWait)
    waitsUntil = deadline
    areRequestsDue =
      now >= deadline
      || (!contents.proposals.isEmpty && crowds.proposals.hasGathered(waiting))
      || (!contents.reads.isEmpty && crowds.reads.hasGathered(waiting))
    if areRequestsDue { return wake() }
    guard !timers.contains(loop) else { return .nothing }
    timers.append(loop)
    return .setTimer(deadline.since(now))
  }

  private mutating func gather(on loop: ObjectIdentifier) -> Action {
    guard gathering.contains(loop) else {
      gathering.append(loop)
      return .finishTurn
    }
    guard contents.proposals.count >= Self.batchCount || gatheredBytes >= Self.batchBytes else {
      return .nothing
    }
    areRequestsDue = true
    return wake()
  }

  private mutating func wake() -> Action {
    exchange(&isWaking, with: true) ? .nothing : .wake
  }

  // MARK: The consensus loop

  /// Takes all events, in order, and the requests if they are due.
  mutating func take(at now: MonotonicTime) -> Contents {
    isWaking = false
    guard exchange(&areRequestsDue, with: false) else {
      return Contents(events: exchange(&contents.events, with: []))
    }
    gatheredBytes = 0
    let hasTimedOut = waitsUntil.take().map { now >= $0 } ?? false
    crowds.proposals.noteRelease(outstanding: outstanding.proposals, hasTimedOut: hasTimedOut, at: now)
    crowds.reads.noteRelease(outstanding: outstanding.reads, hasTimedOut: hasTimedOut, at: now)
    return exchange(&contents, with: Contents())
  }

  /// While this is set, every report of the applier wakes the loop, and so does one that is waiting already.
  mutating func setAwaitsApply(_ awaits: Bool) -> Action {
    awaitsApply = awaits
    return awaits && !contents.events.isEmpty ? wake() : .nothing
  }

  /// Refuses everything from here on, and returns what was not taken.
  mutating func close() -> Contents {
    isClosed = true
    return exchange(&contents, with: Contents())
  }
}
