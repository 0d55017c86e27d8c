import Foundation
import StoreSimulator
import Testing

/// Short runs of seeds that exposed a bug for which there is no scripted test, with the faults that the bug needed
/// where those are known. Remove a seed when its bug gets such a test.
///
/// A seed replays exactly only with the same code and with `SWIFT_DETERMINISTIC_HASHING=1`, which `tern simulate`
/// sets and `swift test` does not. These runs check all invariants in a similar cluster; they need not reach the
/// state that showed the bug.
@Suite(.serialized) struct RegressionSeedTests {
  struct Regression: Sendable, CustomTestStringConvertible {
    var seed: UInt64
    /// If nil, the seed chooses the faults.
    var faults: Set<Fault>?

    var testDescription: String { "seed \(seed)" }
  }

  private static let regressions: [Regression] = [
    // The simulated administrator left a member in the table whose late addition no machine could take up.
    Regression(seed: 21_877_722_700_040),
    // The `AcknowledgedIsDurable` invariant compared log lengths and ignored terms.
    Regression(seed: 6_907_142_103_131, faults: [.powerCut]),
  ]

  /// The simulator keeps LMDB's files here, preferably in memory.
  private let folder =
    FileManager.default.isWritableFile(atPath: "/dev/shm") ? "/dev/shm" : NSTemporaryDirectory()

  @Test("A seed that once exposed a bug violates no invariant", arguments: regressions)
  func holdsInvariants(_ regression: Regression) throws {
    var options = SimulationOptions(seed: regression.seed)
    options.seconds = 5
    // The workload with which these bugs were found.
    options.seeksEqualWrites = false
    // Frequent faults, so that even a short run has some.
    options.faultInterval = 300
    if let faults = regression.faults { options.faults = faults }

    let outcome = try Simulation.run(options, folder: folder)

    #expect(outcome.violations == [])
    #expect(outcome.acknowledged > 0)
  }
}
