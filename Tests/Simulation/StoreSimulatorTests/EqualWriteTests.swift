import Foundation
import StoreSimulator
import Testing

@Suite struct `Simulated clients that write the same bytes` {
  @Test func `each get their own outcome, while members are killed and cut off`() throws {
    var options = SimulationOptions(seed: 1)
    (options.members, options.clients, options.keys, options.thinkTime) = (3, 5, 1, 100)
    (options.heartbeatMilliseconds, options.electionMilliseconds, options.isAdaptive) = (50, 300, false)
    (options.faults, options.faultInterval, options.seconds) = ([.kill, .isolateLeader], 500, 6)
    options.seeksEqualWrites = true

    let outcome = try Simulation.run(options, folder: NSTemporaryDirectory())

    #expect(outcome.violations == [])
    #expect(Set(outcome.coverage.missed).isDisjoint(with: [.equalWrite, .callUnknown, .txnFailedCompare]))
  }
}
