internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import StoreConfiguration

/// Decides about the snapshots that this member sends or receives, and how far the log is cut behind a checkpoint.
///
/// Invariants: at most one stream to each follower is not cancelled, because a follower receives one snapshot at a time
/// and two would interrupt each other. Every received file is installed or discarded, but for the last.
struct SnapshotTransfers {
  enum Output {
    /// Stream the newest checkpoint, and report the end to `streamEnded`.
    case send(name: UInt64, to: MemberID)
    case cancel(name: UInt64)
    case step(Input)
    case discard(ReceivedSnapshot)
    /// Replace the keyspace with the snapshot, and then reset the log. A crash in between leaves a checkpoint that is
    /// ahead of the log, which the next start handles.
    case install(ReceivedSnapshot)
    case cutLog(LogPosition)
    case fail(any Error)
  }

  /// What decides how much of the log is kept.
  struct Storage {
    var appliedIndex: LogIndex
    var logBytes: Int
    var keyspaceBytes: Int
    /// That of `MemberView`.
    var downgradeIndex: LogIndex?
  }

  private struct Stream {
    var name: UInt64
    /// The index after which the follower will need the log.
    var pin: LogIndex
    /// Nil while the stream is open.
    var pinnedUntil: NIODeadline?
  }

  /// How long a follower has, after the stream ends, to install its snapshot and fetch the entries that follow.
  private static let catchUpTime = TimeAmount.seconds(60)

  private let limits: Limits
  /// The latest stream to each follower.
  private var streams: [MemberID: Stream] = [:]
  private var lastName: UInt64
  /// A snapshot that was received and offered to Raft, which has not asked to install it yet.
  private var offered: ReceivedSnapshot?

  /// `seed` must be above the names of all earlier processes, because a transfer resumes under the same name.
  init(limits: Limits, seed: UInt64) {
    self.limits = limits
    lastName = seed
  }

  // MARK: Sending

  mutating func send(to peer: MemberID, isReachable: Bool, checkpointIndex: LogIndex) -> [Output] {
    guard isReachable else { return [.step(.snapshotStreamEnded(to: peer))] }
    lastName += 1
    let replaced = streams.updateValue(Stream(name: lastName, pin: checkpointIndex), forKey: peer)
    return (replaced.map { [.cancel(name: $0.name)] } ?? []) + [.send(name: lastName, to: peer)]
  }

  /// The end of a replaced stream is ignored. Raft would take it for the end of its successor and replace that too,
  /// and so on for ever.
  mutating func streamEnded(name: UInt64, to peer: MemberID, at now: NIODeadline) -> [Output] {
    guard streams[peer]?.name == name else { return [] }
    streams[peer]?.pinnedUntil = now + Self.catchUpTime
    return [.step(.snapshotStreamEnded(to: peer))]
  }

  /// A follower ignores a snapshot of an earlier term.
  func termChanged() -> [Output] { streams.values.map(\.name).sorted().map { .cancel(name: $0) } }

  // MARK: Receiving

  /// Raft's outputs must be performed before the next call, which discards this snapshot unless it is being installed.
  mutating func received(_ snapshot: ReceivedSnapshot, from leader: MemberID, isIgnored: Bool) -> [Output] {
    guard !isIgnored else { return [.discard(snapshot)] }
    let replaced = exchange(&offered, with: snapshot)
    return (replaced.map { [.discard($0)] } ?? [])
      + [.step(.snapshotReceived(snapshot.descriptor, from: leader, term: snapshot.term))]
  }

  mutating func install(_ descriptor: SnapshotDescriptor) -> [Output] {
    guard offered?.descriptor == descriptor, let snapshot = offered.take() else {
      return [.fail(InternalFault("the snapshot to install has not been received"))]
    }
    return [.install(snapshot)]
  }

  // MARK: Cutting the log

  /// Compacts the log up to a durable checkpoint, but keeps a tail from which a lagging follower can catch up.
  mutating func checkpointed(
    _ checkpoint: SnapshotDescriptor, _ raft: borrowing Raft, _ storage: Storage, at now: NIODeadline
  ) -> [Output] {
    // The checkpoint may be reported before the apply thread's result for the same entries.
    let applied = storage.appliedIndex
    let newest = Planted.has(.cutsBeyondCheckpoint) ? applied : min(checkpoint.position.index, applied)
    let keep = LogRetention.entries(
      of: raft.lastIndex + 1 - raft.firstIndex, logBytes: storage.logBytes,
      keyspaceBytes: storage.keyspaceBytes,
      limits: limits)
    var index = newest > keep ? min(newest - keep, pin(logBytes: storage.logBytes, at: now) ?? .max) : 0
    // The previous release cannot decode the entries up to a downgrade, so nobody may be sent those any more.
    if let downgrade = storage.downgradeIndex, newest >= downgrade { index = max(index, downgrade) }
    guard index >= raft.firstIndex, let term = raft.term(at: index) else { return [] }
    let cut = LogPosition(index: index, term: term)
    return [
      .step(.logCut(SnapshotDescriptor(position: cut, membership: checkpoint.membership))), .cutLog(cut),
    ]
  }

  /// The entries after a snapshot in transit must be kept, or its receiver would need another snapshot at
  /// once. This no longer holds back compaction once the log has four times its usual size.
  private mutating func pin(logBytes: Int, at now: NIODeadline) -> LogIndex? {
    streams = streams.filter { $0.value.pinnedUntil.map { $0 > now } ?? true }
    return logBytes < 4 * limits.logKeepBytes ? streams.values.map(\.pin).min() : nil
  }
}

/// An error that only a bug in Tern can cause.
struct InternalFault: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) {
    self.description = "internal error: \(description); please report this as a bug"
  }
}
