import Raft
import Reconfiguration
import Testing

@Suite struct CatchUpTests {
  @Test("Learners that catch up at the same time each have their own rounds", arguments: [c, d])
  func separateRounds(first: MemberID) {
    var catchUp = CatchUp()
    func observe(at time: UInt64, complete: [MemberID]) -> [MemberID] {
      let matches = [c, d].map { (learner: $0, match: LogIndex(complete.contains($0) ? 100 : 0)) }
      catchUp.observe(matches, lastIndex: 100, at: MonotonicTime(nanoseconds: time), limit: 10)
      return catchUp.caughtUp
    }

    let results = [
      observe(at: 0, complete: []), observe(at: 3, complete: [first]), observe(at: 6, complete: [c, d]),
    ]

    #expect(results == [[], [first], [c, d]])
  }
}
