package import Raft

/// The real `Raft` in a small shell, as one value. The shell uses Raft, the disk and the applier in the order that
/// `ConsensusLoop` does, and reports what it sees as `Fact`s.
package struct Node: Hashable, Sendable {
  private enum Write: Hashable {
    case persist(Persist)
    case cut(SnapshotDescriptor)
    case reset(SnapshotDescriptor)

    var persist: Persist? { if case .persist(let write) = self { write } else { nil } }
  }

  package internal(set) var raft: Raft
  package private(set) var disk: Disk
  /// The last entry that the state machine has applied, and the membership there.
  package private(set) var applied: SnapshotDescriptor
  /// Whether Raft has had an input since its outputs were last taken.
  private(set) var isInTurn = false
  private var configuration: RaftConfiguration
  private let cachedAtStart: Int
  private var writes: [Write] = []
  private var snapshotToInstall: SnapshotDescriptor?
  /// The commit index and the term that Raft's outputs have announced.
  private var committed: LogIndex = 0
  private var term: Term = 0
  private var requests: UInt64 = 0

  /// A member outside the `initial` membership starts without any, as a new data directory does.
  package init(
    configuration: RaftConfiguration, initial: Membership, cachedAtStart: Int, at now: MonotonicTime
  ) {
    self.configuration = configuration
    self.cachedAtStart = cachedAtStart
    applied = SnapshotDescriptor(position: .origin, membership: initial)
    disk = Disk(snapshot: applied)
    if !initial.contains(configuration.id) { disk.snapshot.membership = .none }
    raft = Raft(configuration: configuration, restoring: disk.restored(), at: now)
  }

  var id: MemberID { configuration.id }

  private var isInstalling: Bool {
    snapshotToInstall != nil || writes.contains { if case .reset = $0 { true } else { false } }
  }

  package func hasJob(for worker: Worker) -> Bool {
    switch worker {
    case .disk: !writes.isEmpty
    case .applier: !isInTurn && (snapshotToInstall != nil || applied.position.index < committed)
    }
  }

  /// The records of the write in progress: the term and vote, if they have changed, and then each entry.
  package var recordsInProgress: Int {
    guard case .persist(let write)? = writes.first else { return 0 }
    return write.entries.count + (write.hardState == nil ? 0 : 1)
  }

  /// Unless the event `endsTurn`, it shares its write and its messages with the next one. `inspect` sees Raft's outputs.
  package mutating func handle(
    _ event: Event, endsTurn: Bool = true, at now: MonotonicTime, inspect: ([Output]) -> Void = { _ in }
  ) -> Effects {
    var effects = Effects()
    if case .restart = event { effects.coverage.formUnion(dangers(ofLosing: writes.compactMap(\.persist))) }
    let input = prepare(event, at: now, &effects)
    if let input { effects.coverage.formUnion(dangers(of: input, isInstalling: isInstalling)) }
    observe(&effects) { raft in
      if let input { raft.step(input, at: now) }
      if case .timer(let timer) = event { raft.expire(timer) }
    }
    isInTurn = !endsTurn
    guard endsTurn else { return effects }
    var outputs: [Output] = []
    observe(&effects) { outputs = $0.takeOutputs() }
    inspect(outputs)
    for output in outputs { perform(output, &effects) }
    return effects
  }

  /// Does the shell's part of the event, and returns what to tell Raft.
  private mutating func prepare(_ event: Event, at now: MonotonicTime, _ effects: inout Effects) -> Input? {
    switch event {
    case .input(let input): return input
    case .proposals(let count):
      let ids = (0..<count).map { _ in newRequestID() }
      return .propose(ids.map { Proposal(id: $0, payload: withUnsafeBytes(of: $0, Array.init)) })
    case .read:
      let request = newRequestID()
      effects.facts.append(.readBegan(request))
      return .read([request])
    case .work(.disk): return finishWrite(&effects)
    case .work(.applier): return apply(&effects)
    case .checkpoint:
      guard applied.position.index >= raft.firstIndex else { return nil }
      if !disk.has(applied.position) { effects.coverage.insert(.checkpointAheadOfLog) }
      disk.checkpoint = applied
      writes.append(.cut(applied))
      return .logCut(applied)
    case .restart(let records):
      restart(keeping: records, at: now, &effects)
      return nil
    case .timer, .endOfTurn: return nil
    }
  }

  private mutating func newRequestID() -> RequestID {
    requests += 1
    return requests << 8 | id.rawValue
  }

  private mutating func perform(_ output: Output, _ effects: inout Effects) {
    func post(_ input: Input, to receiver: MemberID) {
      effects.packets.append(Packet(from: id, to: receiver, input: input))
    }
    switch output {
    case .persist(let write): writes.append(.persist(write))
    case .send(let message, let peer):
      if let fact = fact(in: message, to: peer) { effects.facts.append(fact) }
      post(.message(message, from: id), to: peer)
    case .committed(let index): committed = index
    case .statusChanged(let status): term = status.term
    case .readReady(let reads, let index):
      effects.coverage.insert(raft.status.role == .leader ? .leaderRead : .followerRead)
      effects.facts += reads.map { .readEnded($0, at: index) }
    case .readRefused(let reads, _): effects.facts += reads.map { .readEnded($0, at: nil) }
    case .loadEntries(let peer, let from, let maxBytes):
      effects.coverage.insert(.sentFromDisk)
      let count = LogIndex(max(1, maxBytes / MemoryLayout<RequestID>.size))
      post(.entriesLoaded(for: peer, from: from, entries: disk.read(from...from + count - 1)), to: id)
    case .sendSnapshot(let peer):
      post(.snapshotReceived(disk.checkpoint, from: id, term: term), to: peer)
      post(.snapshotStreamEnded(to: peer), to: id)
    case .installSnapshot(let descriptor): snapshotToInstall = descriptor
    case .lostEntries(let last, let promised):
      effects.violate(.ackedIsDurable, "its log ends at \(last), but it has acknowledged \(promised)")
    case .leaderRejected(let index), .historyDiverged(let index):
      effects.violate(.leaderCompleteness, "its leader contradicts the committed entry \(index)")
    case .proposalAccepted, .proposalRefused, .membershipChanged, .membershipRefused: break
    }
  }

  // MARK: Workers

  private mutating func finishWrite(_ effects: inout Effects) -> Input? {
    switch writes.removeFirst() {
    case .persist(let write):
      store(write, &effects)
      return .persisted(write.ticket)
    case .cut(let descriptor):
      disk.cut(to: descriptor)
      return nil
    case .reset(let descriptor):
      disk.reset(to: descriptor)
      effects.coverage.insert(.snapshotInstalled)
      return .snapshotInstalled(descriptor)
    }
  }

  private mutating func store(_ write: Persist, _ effects: inout Effects) {
    observe(write, &effects)
    disk.take(write)
    // A restart would apply the disk's entries up to this hint.
    if let hint = disk.position(at: disk.commit) { effects.facts.append(.takenAsCommitted(hint)) }
  }

  private mutating func apply(_ effects: inout Effects) -> Input? {
    if let snapshot = snapshotToInstall.take() {
      applied = snapshot
      disk.checkpoint = snapshot
      writes.append(.reset(snapshot))
      return nil
    }
    guard let entries = entriesToApply(applied.position.index + 1...committed, &effects),
      let last = entries.last
    else {
      effects.violate(
        .stateMachineSafety, "it cannot read the committed entries after \(applied.position.text)")
      return nil
    }
    effects.facts.append(.copied(entries, after: applied.position, ofTerm: last.term))
    effects.facts.append(.takenAsCommitted(last.position))
    applied.position = last.position
    applied.membership = entries.compactMap(\.membership).last ?? applied.membership
    return .applied(last.index)
  }

  private func entriesToApply(_ range: ClosedRange<LogIndex>, _ effects: inout Effects) -> [Entry]? {
    let (from, through) = (range.lowerBound, range.upperBound)
    if let cached = raft.cachedEntries(from: from, through: through, maxBytes: .max) { return cached }
    effects.coverage.insert(.appliedFromDisk)
    return disk.read(raft.storedRange(from: from, through: through))
  }

  private mutating func restart(keeping records: Int, at now: MonotonicTime, _ effects: inout Effects) {
    if records > 0, case .persist(var write)? = writes.first {
      write.entries.removeLast(recordsInProgress - records)
      // The commit hint is written last.
      write.commit = 0
      store(write, &effects)
    }
    disk.reconcile()
    (writes, snapshotToInstall, applied, committed, term) = ([], nil, disk.checkpoint, 0, 0)
    configuration.seed &+= 1 << 32
    raft = Raft(configuration: configuration, restoring: disk.restored(cached: cachedAtStart), at: now)
    effects.facts.append(.takenAsCommitted(position(at: raft.commitIndex)))
  }
}
