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

  /// With the first seed, a member has no connection of its own after 2 s. With the others, the leader is ready well before
  /// its followers.
  @Test(arguments: [7_100_020, 7_200_041, 7_200_042] as [UInt64])
  func `start over long round trips without refusing a request`(seed: UInt64) throws {
    var options = SimulationOptions(seed: seed)
    options.isolate(.longRoundTrips)

    #expect(try Simulation.run(options, folder: NSTemporaryDirectory()).violations == [])
  }
}
