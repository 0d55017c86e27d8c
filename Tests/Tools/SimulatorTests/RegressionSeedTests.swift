import Foundation
import Simulator
import Testing

/// Short runs of the seeds that once exposed a bug, with the faults that the bug needed where those are known.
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
    // A leader and a follower that had lost acknowledged entries exchanged appends without pause.
    Regression(seed: 241),
    // A member exited on an incomplete snapshot instead of requesting it again.
    Regression(seed: 1022, faults: [.lossyNetwork]),
    // A member with a new ID exited when a peer rejected a handshake sent under the old ID.
    Regression(seed: 3, faults: [.loseData, .kill]),
    // A peer kept a dead connection to a member that had restarted without its data.
    Regression(seed: 1862),
    // An LMDB file that ended before its last, unused pages was taken to be corrupt.
    Regression(seed: 11_103_208_400_192),
    // The simulated administrator left a member in the table whose late addition no machine could take up.
    Regression(seed: 21_877_722_700_040),
    // A WAL write that had failed for lack of disk space was not retried.
    Regression(seed: 19_217_181_700_379),
    // A member whose WAL had lost acknowledged entries at its end never caught up.
    Regression(seed: 22_032_693_101_190, faults: [.bitRot]),
    // Two learners that were catching up at once blocked each other's promotion.
    Regression(seed: 770_000_000_019, faults: [.bitRot, .misdirectedWrite]),
    // One misdirected write destroyed the last batch together with the proof that it was durable.
    Regression(seed: 662, faults: [.misdirectedWrite, .kill, .powerCut, .transfer, .ambush]),
    // Opening a WAL whose mark had filled its segment erased the proof of durability.
    Regression(seed: 5_915_169_108_530, faults: [.misdirectedWrite, .powerCut]),
    // A keep-alive in the last millisecond of a lease was rejected.
    Regression(seed: 5_915_169_111_176),
    // The `AcknowledgedIsDurable` invariant compared log lengths and ignored terms.
    Regression(seed: 6_907_142_103_131, faults: [.powerCut]),
    // A lost announcement was never repeated, so the feature level was never raised.
    Regression(seed: 122, faults: [.lossyNetwork, .transfer, .upgrade]),
    // A corrupt member waited for a voter that had been removed, and ignored the learner that had been promoted.
    Regression(seed: 491),
  ]

  /// The simulator keeps LMDB's files here, preferably in memory.
  private let folder =
    FileManager.default.isWritableFile(atPath: "/dev/shm") ? "/dev/shm" : NSTemporaryDirectory()

  @Test("A seed that once exposed a bug violates no invariant", arguments: regressions)
  func holdsInvariants(_ regression: Regression) throws {
    var options = SimulationOptions(seed: regression.seed)
    options.seconds = 5
    // Frequent faults, so that even a short run has some.
    options.faultInterval = 300
    if let faults = regression.faults { options.faults = faults }

    let outcome = try Simulation.run(options, folder: folder)

    #expect(outcome.violations == [])
    #expect(outcome.acknowledged > 0)
  }
}
