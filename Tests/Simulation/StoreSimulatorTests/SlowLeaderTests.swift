import Foundation
import StoreSimulator
import Testing

@Suite struct `Simulated clusters with adaptive timeouts` {
  @Test func `replace leaders whose disks are slow, and violate no invariant`() throws {
    let runs = (UInt64(1)...200).lazy.map { SimulationOptions(seed: $0) }.filter {
      $0.isAdaptive && $0.members == 3
    }
    var coverage = Coverage()

    for var options in runs.prefix(10) where coverage.missed.contains(.slowLeaderLeft) {
      (options.faults, options.faultInterval) = ([.diskStall], 3000)
      (options.seconds, options.clients, options.thinkTime) = (10, 2, 200)
      let outcome = try Simulation.run(options, folder: NSTemporaryDirectory())
      #expect(outcome.violations == [])
      coverage.add(outcome.coverage)
    }

    #expect(!coverage.missed.contains(.slowLeaderLeft))
  }
}
