package import Bytes

/// One entry of the replicated log.
package struct Entry: Hashable, Sendable {
  package enum Kind: UInt8, Sendable {
    /// The no-op entry with which a leader begins its term (§5.4.2, §8). Committing it commits all earlier
    /// entries.
    case empty = 0
    /// A command for the state machine, which the core does not interpret.
    case command = 1
    /// A membership, as `Membership.encoded`. It takes effect when it is appended (§4.1 of the thesis).
    case membership = 2
  }

  package var index: LogIndex
  package var term: Term
  package var kind: Kind
  package var payload: SharedBytes

  package init(index: LogIndex, term: Term, kind: Kind, payload: [UInt8]) {
    self.init(index: index, term: term, kind: kind, shared: SharedBytes(payload))
  }

  package init(index: LogIndex, term: Term, kind: Kind, shared payload: SharedBytes) {
    self.index = index
    self.term = term
    self.kind = kind
    self.payload = payload
  }

  package var position: LogPosition { LogPosition(index: index, term: term) }
}

/// The paper's currentTerm and votedFor. They must be durable before a message that depends on them is sent,
/// so that a member votes at most once in a term (§5.2).
package struct HardState: Hashable, Sendable {
  package var term: Term
  package var votedFor: MemberID?

  package init(term: Term = 0, votedFor: MemberID? = nil) {
    self.term = term
    self.votedFor = votedFor
  }
}

/// Describes a snapshot: it covers all entries up to `position`, where `membership` was in effect.
package struct SnapshotDescriptor: Hashable, Sendable {
  package var position: LogPosition
  package var membership: Membership

  package init(position: LogPosition, membership: Membership) {
    self.position = position
    self.membership = membership
  }
}
