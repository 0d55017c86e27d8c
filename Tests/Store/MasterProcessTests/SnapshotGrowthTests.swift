import Testing

@testable import MasterProcess

@Suite struct SnapshotGrowthTests {
  @Test(
    arguments: [
      ([1], 50, false), ([1], 101, true), ([1, 150], 1400, false), ([1, 150], 1500, true),
      ([90_000], 120, true), ([90_000, 120], 130, false), ([.max], .max, false),
      ([1 << 44], 1 << 44 + 1_000_000_000, true), ([1 << 44], 1 << 44 + 1_000_000, false),
    ] as [([Int64], Int64, Bool)])
  func `a store that has outgrown its snapshots gets one early`(saved: [Int64], revision: Int64, isDue: Bool)
  {
    #expect(SnapshotGrowth(revisions: saved).isDue(at: revision) == isDue)
  }
}
