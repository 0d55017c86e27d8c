import Bytes
import Testing

@testable import Keyspace

@Suite struct CheckpointTests {
  @Test func `versions that are already compacted never reach the file`() throws {
    let fixture = try SystemFixture(Array(repeating: .put("a", "v"), count: 3) + [.compact(revision: 4)])

    _ = try fixture.store.checkpoint()

    #expect(try VersionStore.check(directory: fixture.directory.path)?.records == 2)
  }

  @Test func `a change is written even if the position stays`() throws {
    let fixture = try SystemFixture()
    var raised = SystemState()
    raised.level = .v2
    func records(after change: (inout StoreWriter) throws -> Void) throws -> UInt64? {
      try fixture.store.write { writer in Result { try change(&writer) } }.get()
      _ = try fixture.store.checkpoint()
      return try VersionStore.check(directory: fixture.directory.path)?.records
    }

    let counts = try [
      records { $0.setSystem(raised) }, records { $0.setSystem(SystemState()) },
      records { try $0.setLease(StoredLease(id: 1, ttl: 9, remaining: 0)) },
    ]

    #expect(counts == [1, 0, 1])
  }

  @Test func `a downgrade counts from its own checkpoint, though the file never had the higher level`() throws
  {
    let fixture = try SystemFixture([.setLevel(.v2), .setLevel(.v1)])
    #expect(fixture.store.storageLevel == .latest && fixture.store.wantsCheckpoint)

    _ = try fixture.store.checkpoint()
    _ = try fixture.apply(.put("a", "v"))

    #expect(fixture.store.storageLevel == .v1 && !fixture.store.wantsCheckpoint)
  }

  @Test func `idle readers do not keep the map from growing`() throws {
    let fixture = try SystemFixture([.put("a", "v")])
    _ = try fixture.store.checkpoint()
    let (paged, prefetching) = (PagedReader(fixture.store), CheckpointReader(fixture.store))
    let version = try #require(try paged.version(of: bytes("a"), at: 2))
    _ = try paged.value(of: version)
    prefetching.prefetch(RangeQuery(range: .all))

    _ = try fixture.store.checkpoint { ["blob": bytes(String(repeating: "v", count: 1 << 20))] }

    // Neither needs the store's lock.
    let values = try fixture.store.write { _ in
      [try? paged.value(of: version).array, prefetching.value(of: version)]
    }
    #expect(values == [bytes("v"), bytes("v")])
  }
}
