package import Bytes

/// An event for `Raft` to process. The shell translates all network, disk and timer events into these.
///
/// It may leave out `timerLate`, `roundTrip`, `receiving`, `stateMachineBlocked` and the events of connections. They
/// only make the detection of failures faster and more exact.
public enum Input: Hashable, Sendable {
  /// Time has passed. A tick is due no later than `Raft.nextDeadline`.
  case tick
  /// The shell's timer fired so many nanoseconds after its time.
  case timerLate(by: UInt64)
  /// A round trip to the peer took so many nanoseconds.
  case roundTrip(UInt64, to: MemberID)
  /// A peer has sent this with `Output.send`.
  case message(Message, from: MemberID)
  /// A part of a frame has arrived. A frame that arrives in one piece is not reported.
  case receiving(from: MemberID, isLast: Bool = false)
  /// The connection to a peer was closed or reset. If that peer is the leader, it is suspected at once.
  case connectionClosed(MemberID)
  /// The connection to a peer works again. What was sent over the old one is taken to be lost.
  case connectionOpened(MemberID)
  /// Commands to append, in order. Each results in `proposalAccepted` or `proposalRefused`.
  case propose([Proposal])
  /// Linearizable reads (§6.4 of the thesis). Each results in `readReady` or `readRefused`.
  case read([RequestID])
  /// All `Persist`s up to and including this ticket are durable.
  case persisted(PersistTicket)
  /// The state machine has applied all entries up to this index.
  case applied(LogIndex)
  /// The state machine cannot apply entries for lack of disk space (true), or can apply them again (false).
  case stateMachineBlocked(Bool)
  /// The entries that `loadEntries` requested, read from disk, or nil if they were compacted meanwhile.
  case entriesLoaded(for: MemberID, from: LogIndex, entries: [Entry]?)
  /// A checkpoint is durable at the descriptor's position, so the log may be compacted up to there.
  case logCut(SnapshotDescriptor)
  /// The snapshot stream that `sendSnapshot` asked for has ended, successfully or not.
  case snapshotStreamEnded(to: MemberID)
  /// A complete snapshot has arrived from the leader and has been verified. The shell installs it only if the
  /// core responds with `installSnapshot`. `term` is the one in which the leader began to send it.
  case snapshotReceived(SnapshotDescriptor, from: MemberID, term: Term)
  /// The snapshot of `installSnapshot` is durable, and the state machine is at its position.
  case snapshotInstalled(SnapshotDescriptor)
  /// Transfers leadership (§3.10 of the thesis). If the target is nil, the core chooses one.
  case transferLeadership(to: MemberID?)
  /// Starts a change, which results in `proposalAccepted` or `membershipRefused`.
  case changeMembership(MembershipChange, id: RequestID)
}

/// A command to be appended to the log.
public struct Proposal: Hashable, Sendable {
  /// Identifies it in `Output.proposalAccepted` and `Output.proposalRefused`.
  public var id: RequestID
  /// The command, which only the state machine interprets.
  public var payload: [UInt8] {
    get { shared.array }
    set { shared = SharedBytes(newValue) }
  }
  private(set) var shared: SharedBytes

  /// Creates a proposal.
  public init(id: RequestID, payload: [UInt8]) { self.init(id: id, shared: SharedBytes(payload)) }

  package init(id: RequestID, shared payload: SharedBytes) {
    self.id = id
    shared = payload
  }
}

/// Identifies a `Persist`. Tickets increase by one, and storage completes them in order.
public typealias PersistTicket = UInt64
