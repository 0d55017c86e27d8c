import Foundation
import StoreSimulator
import Testing

@Suite struct `Simulated clients that write the same bytes` {
  @Test func `each get their own outcome, while members are killed and cut off`() throws {
    let wanted: Set<Coverage.Situation> = [.equalWrite, .callUnknown, .txnFailedCompare]
    var coverage = Coverage()

    for seed in UInt64(1)...10 where !wanted.isDisjoint(with: coverage.missed) {
      var options = SimulationOptions(seed: seed)
      (options.members, options.clients, options.keys, options.thinkTime) = (3, 5, 1, 100)
      (options.heartbeatMilliseconds, options.electionMilliseconds, options.isAdaptive) = (50, 300, false)
      (options.faults, options.faultInterval, options.seconds) = ([.kill, .isolateLeader], 500, 6)
      options.seeksEqualWrites = true
      let outcome = try Simulation.run(options, folder: NSTemporaryDirectory())
      #expect(outcome.violations == [])
      coverage.add(outcome.coverage)
    }

    #expect(wanted.isDisjoint(with: coverage.missed))
  }
}
