import Foundation
import StoreSimulator
import Testing

@Suite(.serialized) struct `Simulated clusters that are slow` {
  @Test(arguments: Slowness.allCases)
  func `serve every request and keep their leader`(condition: Slowness) throws {
    let runs = (UInt64(1)...200).lazy.map { SimulationOptions(seed: $0) }
    var options = try #require(runs.first { $0.isAdaptive && $0.members == 3 })
    options.isolate(condition)

    let outcome = try Simulation.run(options, folder: NSTemporaryDirectory())

    #expect(outcome.violations == [])
  }

  /// A member whose first dials were refused had no connection of its own after 2 s, and withdrew.
  @Test func `start over round trips of 800 ms without refusing a request`() throws {
    var options = SimulationOptions(seed: 7_100_020)
    options.isolate(.longRoundTrips)

    #expect(try Simulation.run(options, folder: NSTemporaryDirectory()).violations == [])
  }
}
