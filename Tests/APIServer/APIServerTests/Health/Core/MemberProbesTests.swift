import Testing

@testable import APIServer

@Suite struct MemberProbesTests {
  private var probes = MemberProbes(count: 3, at: .zero)
  private var now = Duration.zero

  /// `respond` gets the member and the number of the round, and returns the member's revision.
  private mutating func run(_ rounds: Int, _ respond: (Int, Int64) -> Int64?) -> [MemberProbes.Stall] {
    var stalls: [MemberProbes.Stall] = []
    for _ in 0..<rounds {
      now += .milliseconds(400)
      for member in probes.beginRound(at: now) {
        let revision = respond(member, Int64((now / .milliseconds(400)).rounded()))
        if case .passed(_, let found) = probes.record(revision, from: member, at: now) { stalls += found }
      }
    }
    return stalls
  }

  @Test(arguments: [nil, 1] as [Int64?])
  mutating func `a member that fails or lags is left in the third round, and then rarely`(revision: Int64?) {
    let healthy = run(5) { _, round in round }
    let respond = { (member: Int, round: Int64) -> Int64? in member == 1 ? revision : round }

    let (early, third, later) = (run(2, respond), run(1, respond), run(20, respond))

    #expect(healthy.isEmpty && early.isEmpty)
    #expect(third == [MemberProbes.Stall(member: 1, isNew: true)])
    #expect(later == [MemberProbes.Stall(member: 1, isNew: false)])
  }

  @Test mutating func `members that come back one by one after an outage are not left`() {
    let stalls = run(30) { member, round in round > 10 + Int64(member) ? round : nil }

    #expect(stalls.isEmpty)
  }

  @Test mutating func `a store that is restored to a lower revision has no stalled member`() {
    let stalls = run(20) { _, round in round < 10 ? 1000 : round }

    #expect(stalls.isEmpty && probes.revision == 20)
  }

  @Test mutating func `a member that hides its revision is not taken to lag`() {
    let stalls = run(10) { member, round in member == 0 ? 0 : round }

    #expect(stalls.isEmpty)
  }

  @Test mutating func `a member has one probe at a time, and a late response does not pass`() {
    let (first, second) = (probes.beginRound(at: .zero), probes.beginRound(at: .seconds(1)))

    let late = probes.record(5, from: 0, at: .seconds(1))

    #expect(first == [0, 1, 2] && second.isEmpty && late == .failed)
  }
}
