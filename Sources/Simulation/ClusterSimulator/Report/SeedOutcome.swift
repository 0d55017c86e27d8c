/// The result of one simulation.
package struct SeedOutcome: Sendable {
  package var seed: UInt64
  package var simulatedSeconds: Double
  /// Of all components and users, except those of Leases.
  package var requests: Int
  package var writes: Int
  package var faults: [ClusterFault: Int]
  package var reached: Set<CoveragePoint>
  package var fingerprint: UInt64
  package var violation: Violation?
  /// What led to the violation. Empty if there was none.
  package var story: [String]
}
