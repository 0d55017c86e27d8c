import APISimulator
import Checkers
import Testing

/// `scripts/testing/planted-controllers` shows that these runs find bugs.
@Suite struct APISimulationTests {
  @Test func `a run with all faults has every kind of outcome and no violation`() {
    let outcome = APISimulation.run(
      APIScenario(seed: 1, seconds: 60, faults: Set(APIScenario.Fault.allCases)))

    #expect(outcome.violations == [])
    let outcomes = outcome.history.operations.map(\.outcome)
    for expected: APIHistory.Outcome in [
      .unknown, .failed(.conflict), .failed(.notFound), .failed(.alreadyExists),
    ] {
      #expect(outcomes.contains(expected))
    }
    #expect(outcomes.contains { if case .pages(let pages, true) = $0 { pages.count > 1 } else { false } })
    let kinds = outcome.history.watches.filter { $0.id != 0 }.flatMap(\.events).map(\.kind)
    #expect(Set(kinds) == [.added, .modified, .deleted, .bookmark])
  }
}
