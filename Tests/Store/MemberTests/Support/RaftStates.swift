import Raft

extension MemberID {
  static let (a, b, c) = (MemberID(1), MemberID(2), MemberID(3))
}

extension Raft {
  /// Member `a` among `voters`, with a committed log of `entries` commands in term 1.
  init(voters: [MemberID] = [.a, .b, .c], entries count: UInt64 = 0, cachesEntries: Bool = true) {
    var restored = RestoredState(initialMembership: Membership(voters: voters))
    if count > 0 {
      (restored.termRuns, restored.lastIndex, restored.commit) = (
        [TermRun(firstIndex: 1, term: 1)], count, count
      )
      restored.cachedTail = cachesEntries ? Entry.commands(1...count) : []
    }
    self.init(
      configuration: RaftConfiguration(id: .a, seed: 1), restoring: restored,
      at: MonotonicTime(nanoseconds: 0))
  }
}

extension Entry {
  static func commands(_ indexes: ClosedRange<LogIndex>) -> [Entry] {
    indexes.map { Entry(index: $0, term: 1, kind: .command, payload: [1]) }
  }
}
