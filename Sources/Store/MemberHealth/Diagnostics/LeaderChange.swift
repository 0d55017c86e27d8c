/// One change of leader as one member saw it. Times are in nanoseconds, and nil for a step that it has not seen.
package struct LeaderChange: Hashable, Sendable {
  package struct Leader: Hashable, Sendable {
    package var id: UInt64
    package var term: UInt64

    package init(id: UInt64, term: UInt64) {
      self.id = id
      self.term = term
    }
  }

  /// This is nil if the member has known no leader since it started.
  package var old: Leader?
  /// This is nil until a leader is elected.
  package var new: Leader?
  /// The last message from the old leader.
  package var lost: UInt64?
  /// When the old leader's connection closed, or the election timeout passed. A transfer has neither.
  package var suspected: UInt64?
  package var elected: UInt64?
  /// When the revision first rose in the new term.
  package var firstWrite: UInt64?

  package init(
    old: Leader? = nil, new: Leader? = nil, lost: UInt64? = nil, suspected: UInt64? = nil,
    elected: UInt64? = nil, firstWrite: UInt64? = nil
  ) {
    self.old = old
    self.new = new
    self.lost = lost
    self.suspected = suspected
    self.elected = elected
    self.firstWrite = firstWrite
  }
}
