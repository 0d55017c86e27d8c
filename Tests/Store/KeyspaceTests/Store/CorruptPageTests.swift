import LMDB
import Testing

@testable import Keyspace

/// Corrupts LMDB's own structures, and leaves every record and its checksum as it is.
@Suite struct CorruptPageTests {
  private struct File {
    var bytes: [UInt8]
    private let page: Int

    init(_ fixture: SystemFixture) throws {
      _ = try fixture.store.checkpoint()
      (bytes, page) = (fixture.directory.read("data.mdb"), fixture.store.core.environment.pageSize)
    }

    private func integer(_ at: Int) -> Int { Int(bytes[at]) | Int(bytes[at + 1]) << 8 }

    /// Finds the branch page with keys of this length. Returns the offsets of its second child's key and page.
    func secondChild(keyLength: Int) throws -> (key: Int, page: Int) {
      let branches = stride(from: 2 * page, to: bytes.count, by: page).filter { integer($0 + 10) == 1 }
      let node = try #require(branches.map { $0 + integer($0 + 18) }.first { integer($0 + 6) == keyLength })
      return (node + 8, integer(node) * page)
    }

    func opened(checkRecords: Int = 1024) throws -> SystemFixture {
      var options = SystemFixture.options
      options.steps.checkRecords = checkRecords
      let directory = StoreDirectory()
      directory.write("data.mdb", bytes)
      return try SystemFixture(in: directory, options: options)
    }
  }

  @Test func `a check finds a branch key that is off by one, and records that have changed places`() throws {
    let intact = try File(SystemFixture((1...200).map { .leaseGrant(id: $0, ttl: 9) }))
    let child = try intact.secondChild(keyLength: 8)
    var files = [intact, intact, intact, intact]
    files[1].bytes[child.key + 7] += 1
    files[2].bytes[child.key + 7] -= 1
    for slot in [22, 23] { files[3].bytes.swapAt(child.page + slot, child.page + slot + 2) }

    // A step ends with the first leaf, or goes beyond it.
    for records in [Int(intact.bytes[child.key + 7]) - 1, 1024] {
      let passes = try files.map { file in
        let fixture = try file.opened(checkRecords: records)
        return (try? fixture.store.verifyStep() || fixture.store.verifyStep()) != nil
      }
      #expect(passes == [true, false, false, false])
    }
  }

  @Test func `a wrong branch key does not make a read return a later version`() throws {
    var file = try File(SystemFixture(Array(repeating: .put("a", ""), count: 130)))
    // The lowest byte of the main revision, which is stored inverted.
    let at = try file.secondChild(keyLength: 15).key + 10
    let revision = Int64(~file.bytes[at]) - 1
    file.bytes[at] += 2
    let fixture = try file.opened()

    #expect(throws: KeyspaceError.self) {
      try PagedReader(fixture.store).version(of: bytes("a"), at: revision)
    }
  }

  @Test func `a stream whose copy fails ends with an error`() throws {
    let source = try SystemFixture([.put("a", "v")])
    var file = try File(source)
    // Each meta page counts one page too many, which LMDB notices at the end of a compacting copy.
    for meta in [0, source.store.core.environment.pageSize] { file.bytes[meta + 136] += 1 }
    let fixture = try file.opened()

    let stream = try fixture.store.snapshotStream(compacting: true)

    #expect(throws: StoreError.self) { while try stream.next() != nil {} }
  }
}
