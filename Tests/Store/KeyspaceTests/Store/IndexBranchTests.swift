import Bytes
import LMDB
import Testing

@testable import Keyspace

/// Keys that are too long for LMDB.
@Suite struct IndexBranchTests {
  private let trunk = String(repeating: "b", count: KeyEncoding.trunkLimit)

  @Test func `a long key that ends like the key before it is a key of its own`() throws {
    let fixture = try SystemFixture([.put("a", ""), .put(trunk + "a", "")])
    _ = try fixture.store.checkpoint()

    #expect(try fixture.keyspace.count(.all, revision: 0) == 2)
  }

  @Test func `a compaction removes the branches that only a deleted key used`() throws {
    let fixture = try SystemFixture([
      .put(trunk + trunk + trunk, ""), .delete(DeleteRequest(range: .all)), .put(trunk, ""),
      .compact(revision: 4),
    ])
    _ = try fixture.store.checkpoint()

    while try fixture.store.compactStep(maxRevisions: 9) {}

    // One version in the index and the history, and its branch.
    #expect(try VersionStore.check(directory: fixture.directory.path)?.records == 3)
  }

  /// A store with branch 1, and one more record in the branch table that leads there.
  private func fixture(withStrayKey key: [UInt8]) throws -> SystemFixture {
    let fixture = try SystemFixture([.put(trunk, "")])
    _ = try fixture.store.checkpoint()
    let record = key.withUnsafeBytes { IndexRecord.encoded(branch: 1, under: $0).withBytes { Array($0) } }
    try fixture.store.writing { (transaction, databases) throws(LMDBError) in
      try transaction.put(key, record, databases.branches)
    }
    return fixture
  }

  @Test func `a branch that leads to itself is corrupt`() throws {
    let fixture = try fixture(withStrayKey: [0, 0, 0, 0, 0, 0, 0, 1])

    #expect("\(outcome { try fixture.keyspace.count(.all, revision: 0) })".contains("cycle"))
  }

  @Test(
    arguments: [([9], "has no number"), ([127] + Array(repeating: 255, count: 7), "branch number")]
      as [([UInt8], String)])
  func `no branch is numbered after an invalid one`(key: [UInt8], reason: String) throws {
    let fixture = try fixture(withStrayKey: key)
    _ = try fixture.apply(.put("c" + trunk, ""))

    #expect(try fixture.keyspace.count(.all, revision: 0) == 2)
    #expect("\(outcome { try fixture.store.checkpoint() })".contains(reason))
  }
}
