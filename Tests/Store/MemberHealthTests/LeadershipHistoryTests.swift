import MemberHealth
import Testing

struct LeadershipHistoryTests {
  private let first = LeaderChange.Leader(id: 1, term: 1)
  private let second = LeaderChange.Leader(id: 2, term: 2)

  private var following: LeadershipHistory {
    var history = LeadershipHistory(revision: 5)
    history.learned(first, isSelf: false, at: 10)
    return history
  }

  @Test func `a failover has all four steps, on the clock that is asked for`() {
    var history = following

    history.suspectedLeader(lastHeard: 20, at: 30)
    let pending = history.changes(offsetBy: 0)
    history.learned(second, isSelf: true, at: 40)
    history.applied(revision: 6, term: 1, at: 41)
    history.applied(revision: 6, term: 2, at: 42)
    history.applied(revision: 7, term: 2, at: 50)
    history.applied(revision: 8, term: 2, at: 60)

    #expect(pending == [LeaderChange(old: first, lost: 20, suspected: 30)])
    #expect(
      history.changes(offsetBy: 100) == [
        LeaderChange(old: first, new: second, lost: 120, suspected: 130, elected: 140, firstWrite: 150)
      ])
  }

  @Test func `finding a leader at the start, or the suspected one again, is no change`() {
    var history = following

    history.suspectedLeader(lastHeard: 20, at: 30)
    history.learned(first, isSelf: false, at: 40)

    #expect(history.changes(offsetBy: 0) == [])
  }

  @Test func `only the latest changes are kept`() {
    var history = following

    for term in UInt64(2)...100 { history.learned(.init(id: 1, term: term), isSelf: false, at: term) }

    #expect(history.changes(offsetBy: 0).map { $0.new?.term } == (UInt64(85)...100).map { $0 })
  }
}
