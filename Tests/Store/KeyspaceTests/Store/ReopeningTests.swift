import Bytes
import Glibc
import Keyspace
import Testing

@Suite struct ReopeningTests {
  private let directory = StoreDirectory()
  private let options = StoreOptions(initialMapSize: 1 << 20, fullBelow: 0)

  /// A store with one version in its file and one in memory.
  private func filled(_ options: StoreOptions) throws -> (VersionStore, StoreModel) {
    var model = StoreModel()
    let store = try VersionStore.open(directory: directory.path, options: options)
    try model.apply([.put([1], [UInt8](repeating: 7, count: 2 << 20), lease: 0)], to: [store])
    _ = try store.checkpoint()
    try model.apply([.put([2], [8], lease: 0)], to: [store])
    return (store, model)
  }

  private func valueLengths(_ store: VersionStore) throws -> [Int] {
    let all = RangeQuery(range: KeyRange(start: [0], end: .unbounded))
    return try Keyspace(store: store).range(all).result.keyValues.map(\.value.count)
  }

  @Test func `reads and checkpoints go on in the reopened file`() throws {
    let (store, model) = try filled(options)
    _ = try valueLengths(store)

    #expect(store.reopenFile())

    #expect(try valueLengths(store) == [2 << 20, 1])
    _ = try store.checkpoint()
    #expect(try VersionStore.check(directory: directory.path)?.position == model.position)
  }

  @Test func `the file stays open while a snapshot reads it`() throws {
    let (store, start) = try filled(options)
    var model = start
    let stream = try store.snapshotStream(chunkBytes: 4096)

    #expect(!store.reopenFile())

    // These would reuse the pages that the snapshot has yet to read if it had lost its place among the readers.
    for byte in UInt8(0)..<4 {
      try model.apply([.put([1], [UInt8](repeating: byte, count: 4096), lease: 0)], to: [store])
      #expect(try store.checkpoint() == model.position)
    }
    var bytes: [UInt8] = []
    while let chunk = try stream.next() { bytes += chunk.bytes }
    directory.write("snapshot", bytes)
    #expect(try VersionStore.inspectSnapshot(directory.path + "/snapshot") == stream.position)
  }

  @Test(.enabled(if: access("/dev/shm", W_OK) == 0), arguments: [false, true])
  func `the lock file on disk is empty if locks are kept in memory`(locksInMemory: Bool) throws {
    var options = options
    options.locksInMemory = locksInMemory

    _ = try VersionStore.open(directory: directory.path, options: options)

    #expect(directory.read("lock.mdb").isEmpty == locksInMemory)
  }

  @Test func `a compaction step without work is no reason to release memory`() throws {
    let (store, _) = try filled(options)
    let count = store.maintenanceCount

    #expect(try !store.compactStep(maxRevisions: 512))

    #expect(store.maintenanceCount == count)
  }

  @Test(arguments: ["full disk", "missing file", "other file"])
  func `an obstacle leaves the store as it was`(obstacle: String) throws {
    var options = options
    if obstacle == "full disk" { options.fullBelow = .max }
    let (store, _) = try filled(options)
    if obstacle != "full disk" { unlink(directory.path + "/data.mdb") }
    if obstacle == "other file" {
      let other = StoreDirectory()
      _ = try VersionStore.open(directory: other.path, options: options)
      directory.write("data.mdb", other.read("data.mdb"))
    }

    #expect(!store.reopenFile())

    #expect((access(directory.path + "/data.mdb", F_OK) != 0) == (obstacle == "missing file"))
    #expect(try valueLengths(store) == [2 << 20, 1])
  }
}
