import Keyspace
import Testing

/// LMDB counts the pages that a transaction allocated and freed again, but never writes them. If they are the last
/// ones, the file is shorter than its header says.
@Suite struct UnwrittenPagesTests {
  private let options = StoreOptions(initialMapSize: 1 << 20)
  private let pageSize = 4096
  /// The offset of `mm_last_pg` in each of LMDB's two meta pages.
  private let lastPageOffset = 136

  @Test("A file that ends before its last, unused pages is not corrupt", arguments: [false, true])
  func shortFile(opensFirst: Bool) throws {
    let directory = try written()
    var bytes = directory.read("data.mdb")
    let lastPage = try #require(UInt8(exactly: bytes.count / pageSize + 1))
    for meta in [0, pageSize] { bytes[meta + lastPageOffset] = lastPage }
    directory.write("data.mdb", bytes)

    if opensFirst {
      _ = try VersionStore.open(directory: directory.path, options: options)
      #expect(directory.read("data.mdb").count >= bytes.count + 2 * pageSize)
    }
    let checked = try VersionStore.check(directory: directory.path)

    #expect(checked?.membership == [9])
    #expect(directory.read("data.mdb").count >= bytes.count + 2 * pageSize)
  }

  @Test func `a file that is longer than its header says is not cut`() throws {
    let directory = try written()
    let bytes = directory.read("data.mdb") + [0]
    directory.write("data.mdb", bytes)

    _ = try VersionStore.check(directory: directory.path)

    #expect(directory.read("data.mdb").count == bytes.count)
  }

  private func written() throws -> StoreDirectory {
    let directory = StoreDirectory()
    let store = try VersionStore.open(directory: directory.path, options: options)
    var model = StoreModel()
    try model.apply([.put([1], [1], lease: 0)], to: [store])
    _ = try store.checkpoint(blobs: { ["membership": [9]] })
    return directory
  }
}
