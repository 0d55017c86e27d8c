import MachineMembership
import MemberHealth
import Testing

@testable import Doctor

@Suite struct QuorumFactsTests {
  private var facts = QuorumFacts(view: .sample)

  @Test(arguments: Readiness.allCases.filter { !$0.isReady })
  mutating func `a member that is not ready is named with its cause, and never given up`(cause: Readiness) {
    facts.view.members[1].readiness = cause

    #expect(facts.findings.faults == ["error quorum"])
    #expect(
      facts.findings[0].problem == "b is not ready: \(cause.summary), so the store now tolerates no failure")
    #expect(facts.findings[0].ifLost == nil && facts.findings[0].command == nil)
  }

  @Test(arguments: [true, false])
  mutating func `with a full disk and a dead master no write succeeds, and the cure is a repair`(
    hasLeader: Bool
  ) {
    facts.view.hasQuorum = hasLeader
    facts.view.members[1].readiness = .diskFull
    (facts.view.members[2].responds, facts.view.members[2].downFor) = (false, .zero)

    #expect(
      facts.findings.map(\.problem) == [
        "b is not ready: disk full",
        "the store has no quorum of ready members, so writes fail or soon will, and no response from c",
      ])
    #expect(facts.findings.allSatisfy { $0.severity == .error && !$0.remedy.contains("tern recover") })
  }

  @Test mutating func `a member without a leader is named with the links that it lacks`() {
    (facts.view.members[1].readiness, facts.view.members[1].lostLinks) = (.noLeader, ["a", "c"])

    #expect(facts.findings[0].problem.hasPrefix("b is not ready: no leader, and no link to a, c"))
    #expect(facts.findings[0].remedy.contains("peer certificate"))
  }

  @Test mutating func `two followers without a link do not pass as tolerating a failure`() {
    (facts.view.members[1].lostLinks, facts.view.members[2].lostLinks) = (["c"], ["b"])

    #expect(facts.findings.map(\.severity) == [.warning])
    #expect(facts.findings[0].problem.hasPrefix("b and c have no link"))
  }
}
