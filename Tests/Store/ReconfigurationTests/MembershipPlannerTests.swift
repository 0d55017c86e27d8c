import MemberTable
import Raft
import Reconfiguration
import Testing

@Suite("The membership planner")
struct MembershipPlannerTests {
  private func planner(
    _ table: MemberTable, voters: [MemberID] = [a, b, c], learners: [MemberID] = [], live: [MemberID],
    _ adjust: (inout MembershipPlanner) -> Void = { _ in }
  ) -> MembershipPlanner {
    var planner = MembershipPlanner(
      membership: Membership(voters: voters, learners: learners), table: table, present: live, heard: live)
    adjust(&planner)
    return planner
  }

  private func check(_ cases: [(String, MembershipPlanner, MembershipPlanner.Step?)]) {
    for (name, planner, step) in cases {
      #expect(planner.nextStep == step && (step == nil || !planner.isSettled), "\(name)")
    }
  }

  @Test func addsAVoterAsALearnerFirst() throws {
    let (voter, learner) = (
      try table([a, b, c], adding(d)), try table([a, b, c], adding(d, isLearner: true))
    )
    let all = [a, b, c, d]
    check([
      ("not started", planner(voter, live: [a, b, c]), nil),
      ("not added", planner(try table(), live: all), nil),
      (
        "started", planner(voter, live: all),
        .change(.set(voters: [a, b, c], learners: [d]), .added, subject: d)
      ),
      ("behind", planner(voter, learners: [d], live: all), nil),
      (
        "caught up", planner(voter, learners: [d], live: all) { $0.caughtUp = [d] },
        .change(.promote(d), .promoted, subject: d)
      ),
      ("added as a learner", planner(learner, learners: [d], live: all) { $0.caughtUp = [d] }, nil),
    ])
  }

  @Test func removesAVoterOnlyIfTheRestHaveALiveQuorum() throws {
    let table = try table([a, b, c], .remove(id: c.rawValue))
    let removal = MembershipPlanner.Step.change(.set(voters: [a, b], learners: []), .removed, subject: c)
    check([
      ("live", planner(table, live: [a, b, c]), removal),
      ("draining", planner(table, live: [a, b, c]) { $0.draining = [c] }, nil),
      ("dead", planner(table, live: [a, b]) { $0.draining = [c] }, removal),
      ("another is dead", planner(table, live: [a, c]), nil),
      ("another is not ready", planner(table, live: [a, b, c]) { $0.unready = [b] }, nil),
      ("not ready itself", planner(table, live: [a, b, c]) { $0.unready = [c] }, removal),
      ("dead beside one that is not ready", planner(table, live: [a, b]) { $0.unready = [b] }, removal),
      ("not strict", planner(table, live: [a, c]) { $0.protectsQuorum = false }, removal),
      ("the last voter", planner(table, voters: [c], live: [c]) { $0.protectsQuorum = false }, nil),
      ("uncommitted", planner(table, voters: [a, b], live: [a, b]) { $0.isCommitted = false }, nil),
      ("committed", planner(table, voters: [a, b], live: [a, b]), .forget(c.rawValue)),
    ])
  }

  @Test func replacesALostDirectoryWithOrWithoutATable() throws {
    let new = id(3, 2)
    for table in [MemberTable(), try table()] {
      check([
        ("the old one is heard", planner(table, live: [a, b, new]) { $0.heard += [c] }, nil),
        (
          "it is silent", planner(table, live: [a, b, new]),
          .change(.set(voters: [a, b, c], learners: [new]), .newDirectory, subject: new)
        ),
        (
          "caught up", planner(table, learners: [new], live: [a, b, new]) { $0.caughtUp = [new] },
          .change(.replace(c, with: new), .replaces, subject: new)
        ),
        (
          "it returns", planner(table, learners: [new], live: [a, b, c]),
          .change(.set(voters: [a, b, c], learners: []), .returned, subject: c)
        ),
      ])
      #expect(planner(table, live: [a, b]).isSettled)
    }
  }

  @Test func aLearnerIsCaughtUpAfterAShortRoundUntilOneGetsLong() {
    var catchUp = CatchUp()
    let steps: [(time: UInt64, match: LogIndex?, last: LogIndex, isCaughtUp: Bool)] = [
      (0, 0, 100, false), (50, 100, 200, false), (55, 200, 210, true), (60, 205, 220, true),
      (70, 205, 230, false), (71, 230, 230, false), (72, 230, 230, true), (73, nil, 230, false),
    ]
    for step in steps {
      catchUp.observe(
        step.match.map { [(d, $0)] } ?? [], lastIndex: step.last, at: MonotonicTime(nanoseconds: step.time),
        limit: 10)
      #expect(catchUp.caughtUp == (step.isCaughtUp ? [d] : []), "at \(step.time)")
    }
  }
}
