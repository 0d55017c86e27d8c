public import Bytes

/// One entry of the replicated log.
public struct Entry: Hashable, Sendable {
  /// What an entry holds. The raw values are stable, so a log may store them.
  public enum Kind: UInt8, Sendable {
    /// The no-op entry with which a leader begins its term (§5.4.2, §8). Committing it commits all earlier
    /// entries.
    case empty = 0
    /// A command for the state machine, which the core does not interpret.
    case command = 1
    /// A membership, as `Membership.encoded`. It takes effect when it is appended (§4.1 of the thesis).
    case membership = 2
  }

  /// Its place in the log.
  public var index: LogIndex
  /// The term of the leader that created it.
  public var term: Term
  /// The state machine applies each `command`, and remembers the last `membership` for its snapshots.
  public var kind: Kind
  /// A random-access collection of bytes, which may share its memory with a received message. Rely on nothing else of its type.
  public var payload: SharedBytes

  /// Creates an entry that was read from disk.
  public init(index: LogIndex, term: Term, kind: Kind, payload: [UInt8]) {
    self.init(index: index, term: term, kind: kind, shared: SharedBytes(payload))
  }

  package init(index: LogIndex, term: Term, kind: Kind, shared payload: SharedBytes) {
    self.index = index
    self.term = term
    self.kind = kind
    self.payload = payload
  }

  /// Its index and term.
  public var position: LogPosition { LogPosition(index: index, term: term) }
}

/// The paper's currentTerm and votedFor. They must be durable before a message that depends on them is sent,
/// so that a member votes at most once in a term (§5.2).
public struct HardState: Hashable, Sendable {
  /// The latest term that the member has seen.
  public var term: Term
  /// Who got its vote in that term, if anybody did.
  public var votedFor: MemberID?

  /// The default is the state of a new member.
  public init(term: Term = 0, votedFor: MemberID? = nil) {
    self.term = term
    self.votedFor = votedFor
  }
}

/// Describes a snapshot: it covers all entries up to `position`, where `membership` was in effect.
public struct SnapshotDescriptor: Hashable, Sendable {
  /// The last entry that the snapshot covers.
  public var position: LogPosition
  /// That of the last membership entry up to there, or else the initial one. `Raft.membership` may be newer, and uncommitted.
  public var membership: Membership

  /// Creates a descriptor.
  public init(position: LogPosition, membership: Membership) {
    self.position = position
    self.membership = membership
  }
}
