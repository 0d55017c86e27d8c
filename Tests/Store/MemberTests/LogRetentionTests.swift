import StoreConfiguration
import Testing

@testable import Member

@Suite struct `The log below a checkpoint` {
  @Test(arguments: [(4, 1, 4096), (4, 16, 16_384), (4, 999, 65_536), (1, 999, 100_000), (64, 1, 2000)])
  func `follows the size of the keyspace, within the limits`(entryKiB: Int, keyspaceMiB: Int, kept: Int) {
    let entries = LogRetention.entries(
      of: 1024, logBytes: entryKiB << 20, keyspaceBytes: keyspaceMiB << 20, limits: Limits())

    #expect(entries == UInt64(kept))
  }
}
