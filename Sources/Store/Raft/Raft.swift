internal import PlantedBugs

/// The Raft state machine, as a value without I/O. Inputs enter through `step`, and the actions that they
/// require leave through `takeOutputs`. The code that drives it and performs those actions is called the
/// shell. In each turn it steps what has happened, performs the outputs until none is left, and sets a timer:
///
///     raft.step(.message(message, from: peer), at: now)
///     while case let outputs = raft.takeOutputs(), !outputs.isEmpty {
///       for output in outputs { perform(output) }
///     }
///     timer.fire(at: raft.nextDeadline)  // and then step `.tick`
///
/// `Examples/Counter` is a minimal shell. A shell that breaks the contract of an input or output may cause a trap. A
/// peer's message never does, unless its sender breaks the protocol.
///
/// "The paper" is "In Search of an Understandable Consensus Algorithm (Extended Version)" by Ongaro and
/// Ousterhout, and a section number alone refers to it. "The thesis" is Ongaro's dissertation, "Consensus:
/// Bridging Theory and Practice". This implementation has pre-vote, check-quorum, failure detection by closed
/// connections and asynchronous storage.
public struct Raft: Hashable, Sendable {
  // These are the invariants, with the functions that enforce them:
  // - ElectionSafety: a term has at most one leader, which leads it once. `lead` requires a quorum of votes in the
  //   current term, and that this term is durable.
  // - OneDurableVotePerTerm: within a term, `votedFor` changes only from nil (`change(term:vote:)`). A vote is
  //   sent only once it is durable (`sendWhenDurable`), and a candidate counts its own vote by the same rule.
  // - LeaderAppendOnly: a leader never truncates its log (`truncate`).
  // - LogMatching: entries are appended only after a matching position (`handleAppend`), and `EntryLog` has no
  //   gaps.
  // - LeaderCompleteness: a vote goes only to a log that is at least as up to date (`handleVote`),
  //   acknowledged entries are durable (`acknowledge`), and a leader counts replicas only for entries of its
  //   own term (`advanceCommit`).
  // - StateMachineSafety: the commit index never decreases, and committed entries are never truncated
  //   (`commit(to:)`, `truncate`).

  package private(set) var configuration: RaftConfiguration
  var now: MonotonicTime
  let random: Random
  private(set) var hardState: HardState
  var log: EntryLog
  var durability: Durability
  private(set) var committed: LogIndex
  var applied: LogIndex
  /// When the state machine began to wait for disk space, or nil if it is not waiting.
  var blockedSince: MonotonicTime?
  var state: State
  /// The snapshot that is being installed. Appends are ignored until that has finished.
  var installing: SnapshotDescriptor?
  /// Peers whose connection is known to be closed.
  var closed: Set<MemberID> = []
  var timeout: ElectionTimeout
  var silentLeader: SilentLeader?
  /// The last term whose leader has shown that it has all of this member's committed entries.
  var checkedTerm: Term = 0
  var conflict: HistoryConflict?
  private(set) var slowMembers: Set<MemberID> = []
  /// Responses that wait for a write to become durable, oldest first.
  var deferred: [Deferred] = []
  /// The last IDs of a read round and of a forwarded read. They start at random values and only increase, so
  /// that no ID is reused in another term or after a restart.
  var lastRound: UInt64
  var lastContext: UInt64
  var outputs: [Output] = []
  /// The summary as of the last call to `takeOutputs`.
  package internal(set) var summary = Summary()
  private var announcedStatus: Status
  var announcedCommit: LogIndex
  private var lastPersistAt: MonotonicTime

  struct Deferred: Hashable, Sendable {
    let ticket: PersistTicket
    let message: Message
    let to: MemberID
  }

  /// Starts a member as a follower. A sole voter campaigns at once.
  public init(configuration: RaftConfiguration, restoring restored: RestoredState, at now: MonotonicTime) {
    self.configuration = configuration
    self.now = now
    random = Random(seed: configuration.seed)
    log = EntryLog(restoring: restored)
    precondition(
      restored.applied >= log.cut.index && restored.applied <= log.lastIndex,
      "the applied index is outside the log")
    // A checkpoint may contain a term that had not reached the durable hard state. In that case this member
    // cannot have sent a vote in that term, so it is safe to enter the term without one.
    hardState =
      restored.hardState.term >= log.lastTerm
      ? restored.hardState : HardState(term: log.lastTerm, votedFor: nil)
    committed = max(min(restored.commit, log.lastIndex), restored.applied)
    durability = Durability(index: log.lastIndex, hardState: restored.hardState, commit: committed)
    applied = restored.applied
    lastRound = random.number(.max) >> 1
    lastContext = random.number(.max - 1) >> 1
    let shortest = configuration.electionTimeout
    timeout = ElectionTimeout(bounds: shortest...(configuration.maxElectionTimeout ?? shortest))
    let deadline = now.advanced(by: shortest + random.below(shortest, at: now))
    state = .follower(Follower(contact: .none, deadline: deadline, agreed: 0))
    announcedCommit = restored.applied
    lastPersistAt = now
    announcedStatus = Status(role: .follower, term: 0, leader: nil)
    let agreed = initialAgreement
    state.follower?.agreed = agreed
    if isSoleVoter { startCampaign(isTransfer: false) }
  }

  // MARK: Inputs

  /// Processes one input. Inputs that are processed before the same `takeOutputs` share a write and messages.
  ///
  /// Pass waiting messages before a tick, so that a member that was paused does not mistake its own pause for
  /// the leader's silence.
  public mutating func step(_ input: Input, at time: MonotonicTime) {
    now = max(now, time)
    switch input {
    case .tick: tick()
    case .timerLate(let lateness): timerWasLate(by: lateness)
    case .roundTrip(let time, let peer):
      timeout.recordRoundTrip(time, to: peer, voters: log.membership.voters, at: now)
    case .message(let message, let sender): receive(message, from: sender)
    case .receiving(let sender, let isLast): receiving(from: sender, isLast: isLast)
    case .connectionClosed(let peer): connectionClosed(to: peer)
    case .connectionOpened(let peer): connectionOpened(to: peer)
    case .propose(let proposals): propose(proposals)
    case .read(let requests): read(requests)
    case .persisted(let ticket): persisted(ticket)
    case .applied(let index): stateMachineApplied(index)
    case .stateMachineBlocked(let isBlocked): blockedSince = isBlocked ? blockedSince ?? now : nil
    case .entriesLoaded(let peer, let from, let entries): loaded(entries, from: from, for: peer)
    case .logCut(let descriptor): cutLog(to: descriptor)
    case .snapshotStreamEnded(let peer): snapshotStreamEnded(to: peer)
    case .snapshotReceived(let descriptor, let sender, let term):
      snapshotReceived(descriptor, from: sender, term: term)
    case .snapshotInstalled(let descriptor): snapshotInstalled(descriptor)
    case .transferLeadership(let target): transferLeadership(to: target)
    case .changeMembership(let change, let id): changeMembership(change, id: id)
    }
  }

  /// Replaces the election priorities, when members have been added. They affect only who campaigns first.
  package mutating func setPriorities(_ priorities: [MemberID: Int]) {
    configuration.priorities = priorities
  }

  /// Replaces the members that campaign last, whatever their priority.
  package mutating func setSlowMembers(_ members: Set<MemberID>) {
    slowMembers = members
  }

  private mutating func tick() {
    excuseLateness()
    switch state {
    case .follower(let follower):
      if now >= follower.deadline { electionTimedOut() }
      retryForwardedReads()
    case .preCandidate(let candidate):
      if now >= candidate.deadline { startPreVote() }
    case .candidate(let candidate):
      if now >= candidate.deadline { electionTimedOut() }
    case .leader:
      leaderTick()
    }
  }

  // MARK: Outputs

  /// Returns the actions to perform, in order. Call it after every step or batch of steps.
  public mutating func takeOutputs() -> [Output] {
    advanceCommit()
    startReadRound()
    forwardReads()
    releaseBatch()
    replicate()
    acknowledge()
    var result: [Output] = []
    if !outputs.isEmpty { result.reserveCapacity(outputs.count + 3) }
    // The write comes first because the disk is slowest. The outputs after it do not wait for it.
    if batchDeadline == nil, let persist = nextPersist() { result.append(.persist(persist)) }
    if !outputs.isEmpty {
      result.append(contentsOf: outputs)
      outputs.removeAll(keepingCapacity: true)
    }
    let status = self.status
    if status != announcedStatus {
      announcedStatus = status
      result.append(.statusChanged(status))
    }
    if committed > announcedCommit {
      announcedCommit = committed
      result.append(.committed(upTo: committed))
    }
    summary = Summary(
      nextDeadline: nextDeadline, commitIndex: committed, lastIndex: log.lastIndex,
      electionTimeout: electionTimeout)
    return result
  }

  /// The values that the shell reads after each turn, gathered so that they are cheap to copy.
  package struct Summary: Hashable, Sendable {
    package var nextDeadline: MonotonicTime = .distantFuture
    package var commitIndex: LogIndex = 0
    package var lastIndex: LogIndex = 0
    /// The present election timeout, in nanoseconds.
    package var electionTimeout: UInt64 = 0
  }

  private mutating func nextPersist() -> Persist? {
    let idle = durability.isIdle && now.since(lastPersistAt) >= configuration.heartbeatInterval
    // While a snapshot is being installed, the disk still holds the old log, which may conflict with the
    // snapshot. Storing the snapshot's commit index now would make a restart apply those conflicting entries.
    let hint = installing == nil ? committed : durability.handedCommit
    let persist = durability.nextPersist(
      log: log, hardState: hardState, commit: hint, writesCommitAlone: idle && installing == nil, at: now
    )
    if persist != nil { lastPersistAt = now }
    return persist
  }

  mutating func send(_ content: Message.Content, to peer: MemberID) {
    outputs.append(.send(Message(term: hardState.term, content: content), to: peer))
  }

  /// Sends the message once the current term and vote are durable.
  mutating func sendWhenDurable(_ content: Message.Content, to peer: MemberID) {
    guard hardState != durability.hardState, !Planted.has(.votesBeforeDurable) else {
      return send(content, to: peer)
    }
    let message = Message(term: hardState.term, content: content)
    deferred.append(Deferred(ticket: durability.ticket(of: hardState), message: message, to: peer))
  }

  // MARK: Changes that check invariants

  /// OneDurableVotePerTerm: the term never decreases, and a member votes at most once in a term.
  mutating func change(term: Term, vote: MemberID?) {
    precondition(term >= hardState.term, "the term must not decrease")
    if term == hardState.term {
      precondition(hardState.votedFor == nil || hardState.votedFor == vote, "cannot vote twice in one term")
    } else {
      deferred.removeAll()
      noteNewTerm()
    }
    hardState = HardState(term: term, votedFor: vote)
  }

  /// StateMachineSafety: the commit index only increases, and stays within the log.
  mutating func commit(to index: LogIndex) {
    precondition(
      index > committed && index <= log.lastIndex, "the commit index must increase and stay within the log")
    committed = index
  }

  mutating func truncate(from index: LogIndex) {
    precondition(index > committed, "cannot truncate committed entries")
    if case .leader = state { preconditionFailure("a leader must not truncate its log") }
    let before = log.membershipIndex
    log.truncate(from: index)
    durability.truncated(from: index)
    if log.membershipIndex != before { outputs.append(.membershipChanged(log.membership)) }
  }

  mutating func append(_ entry: Entry, membership: Membership? = nil) {
    log.append(entry, membership: membership)
    durability.appended(from: entry.index)
    if let membership {
      outputs.append(.membershipChanged(membership))
      followMembership()
    }
  }

  // MARK: Queries

  /// The latest time for the next `tick`. Any step may change it.
  public var nextDeadline: MonotonicTime {
    switch state {
    case .follower(let follower):
      min(follower.wakesAt, follower.reads.underWay?.retryAt ?? .distantFuture)
    case .preCandidate(let candidate): candidate.deadline
    case .candidate(let candidate): candidate.deadline
    case .leader(let leader):
      min(
        leader.heartbeatDeadline, leader.transfer?.deadline ?? .distantFuture, batchDeadline ?? .distantFuture
      )
    }
  }

  /// The role, the term and the known leader.
  public var status: Status {
    switch state {
    case .follower(let follower):
      Status(role: isVoter ? .follower : .learner, term: hardState.term, leader: follower.leader)
    case .preCandidate: Status(role: .preCandidate, term: hardState.term, leader: nil)
    case .candidate: Status(role: .candidate, term: hardState.term, leader: nil)
    case .leader: Status(role: .leader, term: hardState.term, leader: configuration.id)
    }
  }

  /// The membership in force, which is the last one in the log, committed or not (§4.1 of the thesis).
  public var membership: Membership { log.membership }
  /// The last index that is known to be committed.
  public var commitIndex: LogIndex { committed }
  /// The index of the last entry, durable or not.
  public var lastIndex: LogIndex { log.lastIndex }
  /// The index of the first entry that the log still holds, or `lastIndex + 1` if it holds none.
  public var firstIndex: LogIndex { log.firstIndex }

  /// Returns the entries of `from...through` whose payloads fit in `maxBytes`, but at least one. Returns nil
  /// if the first is no longer in memory and must be read from disk.
  public func cachedEntries(from: LogIndex, through: LogIndex, maxBytes: Int) -> [Entry]? {
    log.cached(from: from, through: through, maxBytes: maxBytes)
  }

  /// Returns the part of `from...through` to read from disk, where `from` precedes the cache. It ends before the
  /// cache, because from there on the disk may still hold what a new leader has replaced.
  public func storedRange(from: LogIndex, through: LogIndex) -> ClosedRange<LogIndex> {
    precondition(from < log.firstCachedIndex, "a cached entry must not be read from disk")
    return from...min(through, log.firstCachedIndex - 1)
  }

  /// Whether the log has an entry at this position.
  package func contains(_ position: LogPosition) -> Bool { log.agrees(with: position) }

  /// The bytes of memory that cached entries take.
  package var cachedBytes: Int { log.cachedBytes }

  /// Returns the term of the entry at `index`, or nil before the compaction point and after the end of the
  /// log.
  public func term(at index: LogIndex) -> Term? { log.term(at: index) }

  /// When this member last heard from its leader, or nil if it follows none.
  package var leaderLastHeard: MonotonicTime? {
    if case .heard(_, let time, _)? = state.follower?.contact { time } else { nil }
  }

  /// Returns the nanoseconds for which the oldest pending sync has lasted, or nil if there is none.
  package func syncWait(at time: MonotonicTime) -> UInt64? { durability.syncWait(at: time) }

  /// The replication progress of each peer. It is empty unless this member leads.
  package var progress: [PeerProgress] {
    (state.leader?.peers ?? []).map(PeerProgress.init)
  }

  func priority(of member: MemberID) -> Int {
    slowMembers.contains(member) ? -1 : configuration.priority(of: member)
  }

  var id: MemberID { configuration.id }
  var isVoter: Bool { log.membership.isVoter(id) }
  var isSoleVoter: Bool { isVoter && log.membership.hasQuorum { $0 == id } }
}
