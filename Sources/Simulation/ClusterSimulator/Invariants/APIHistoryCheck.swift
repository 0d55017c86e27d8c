internal import APISimulator
internal import Checkers

/// Runs the workload `api`. It has its own servers, clock and random numbers, so the rest of a seed's run is the same
/// with and without it.
enum APIHistoryCheck {
  static func run(_ scenario: Scenario, in world: World) {
    let faults = Set(scenario.faults.compactMap { APIScenario.Fault(rawValue: $0.rawValue) })
    let outcome = APISimulation.run(
      APIScenario(
        seed: scenario.seed, seconds: scenario.seconds, faults: faults, maxFaults: scenario.maxFaults),
      echo: world.story.echo)
    world.story.record(outcome.history)
    guard let violation = outcome.violations.first else { return }
    for operation in outcome.history.operations where violation.operations.contains(operation.id) {
      world.story.note("API \(operation)")
    }
    world.violate(.apiHistory, violation.description)
  }
}
