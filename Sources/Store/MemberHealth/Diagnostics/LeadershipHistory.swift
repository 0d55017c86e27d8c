/// The latest changes of leader that a member has seen, on its monotonic clock. No decision depends on it.
package struct LeadershipHistory: Sendable {
  package static let capacity = 16

  private var changes: [LeaderChange] = []
  private var leader: LeaderChange.Leader?
  /// The change that is under way.
  private var suspicion: LeaderChange?
  private var revision: Int64
  /// The term whose first write is still to come.
  private var unwrittenTerm: UInt64?

  package init(revision: Int64) {
    self.revision = revision
  }

  package mutating func suspectedLeader(lastHeard: UInt64, at now: UInt64) {
    suspicion = LeaderChange(old: leader, lost: lastHeard, suspected: now)
  }

  /// Notes who leads. If that is the suspected leader in the same term, nothing has changed.
  package mutating func learned(_ new: LeaderChange.Leader, isSelf: Bool, at now: UInt64) {
    var change = suspicion ?? LeaderChange(old: leader)
    suspicion = nil
    guard new != leader else { return }
    // A member that has just started cannot tell when the leader that it finds was elected.
    let isWitness = leader != nil || isSelf
    leader = new
    guard isWitness else { return }
    change.new = new
    change.elected = now
    changes = changes.suffix(Self.capacity - 1) + [change]
    unwrittenTerm = new.term
  }

  /// Notes an applied batch. The clock is read only for the first write of a term.
  package mutating func applied(revision new: Int64, term: UInt64, at now: @autoclosure () -> UInt64) {
    if term == unwrittenTerm, new > revision {
      changes[changes.count - 1].firstWrite = now()
      unwrittenTerm = nil
    }
    revision = new
  }

  /// Returns the changes, oldest first, with `offset` added to their times (modulo 2^64).
  package func changes(offsetBy offset: UInt64) -> [LeaderChange] {
    func shifted(_ time: UInt64?) -> UInt64? { time.map { $0 &+ offset } }
    return (changes + (suspicion.map { [$0] } ?? [])).map {
      LeaderChange(
        old: $0.old, new: $0.new, lost: shifted($0.lost), suspected: shifted($0.suspected),
        elected: shifted($0.elected), firstWrite: shifted($0.firstWrite))
    }
  }
}
