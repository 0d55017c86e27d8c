import Glibc
import Keyspace
import Testing

@Suite struct DefragmentationTests {
  private let directory = StoreDirectory()
  private let options = StoreOptions(initialMapSize: 1 << 20)

  /// Every third key is too long for LMDB, and goes through the index's branches.
  private func key(_ number: Int) -> [UInt8] {
    [UInt8](repeating: 97, count: number % 3 == 0 ? 700 : 1) + Array("/\(number)".utf8)
  }

  private func filled(_ model: inout StoreModel) throws -> VersionStore {
    let store = try VersionStore.open(directory: directory.path, options: options)
    for number in 0..<40 {
      try model.apply(
        [.put(key(number), [UInt8](repeating: UInt8(number), count: 256 << 10), lease: 0)], to: [store])
    }
    _ = try store.checkpoint { ["membership": [9]] }
    return store
  }

  private func compact(_ store: VersionStore, _ model: inout StoreModel) throws {
    model.position.compactRevision = model.position.revision
    try model.change([store]) { _ throws(KeyspaceError) in }
    _ = try store.checkpoint()
    while try store.compactStep(maxRevisions: 512) {}
  }

  private func expectEqual(_ store: VersionStore, _ model: StoreModel) throws {
    let all = KeyRange(start: [0], end: .unbounded)
    let expected = model.visit(all, at: model.position.revision).map(model.keyValue)
    let isEqual = try Keyspace(store: store).range(RangeQuery(range: all)).result.keyValues == expected
    #expect(isEqual)
    #expect(store.position == model.position)
    #expect(try store.blob("membership") == [9])
    while try !store.verifyStep() {}
  }

  @Test func `the file shrinks to its live records`() throws {
    var model = StoreModel()
    let store = try filled(&model)
    try model.apply((1..<40).map { .delete(key($0)) }, to: [store])
    try compact(store, &model)
    #expect(try store.sizes().file > 10 << 20)

    try store.defragment()

    #expect(directory.read("data.mdb").count < 1 << 20)
    #expect(try store.sizes().file == directory.read("data.mdb").count)
    try expectEqual(store, model)
  }

  @Test func `changes between steps reach the copy, and a crash between steps loses nothing`() throws {
    var model = StoreModel()
    let store = try filled(&model)
    var step = 0
    func change() throws {
      step += 1
      let lease = StoredLease(id: LeaseID(step), ttl: 60, remaining: 0)
      try model.change([store]) { (writer) throws(KeyspaceError) in try writer.setLease(lease) }
      try model.apply(
        [
          .delete(key(step)), .put(key(40 - step), [1], lease: lease.id),
          .put(key(100 + step), [2], lease: 0),
        ],
        to: [store])
      try compact(store, &model)
      let crashed = directory.copy()
      try expectEqual(VersionStore.open(directory: crashed.path, options: options), model)
    }

    try store.defragment { #expect(throws: Never.self) { try change() } }

    #expect(step > 6)
    try expectEqual(store, model)
    #expect(try Keyspace(store: store).keys(of: 1) == [key(39)])
    try change()
  }

  @Test func `what is not checkpointed survives, and is counted in the sizes`() throws {
    var model = StoreModel()
    let store = try filled(&model)
    let before = try store.sizes()
    try model.apply([.put(key(1), [UInt8](repeating: 1, count: 1 << 20), lease: 0)], to: [store])
    #expect(try store.sizes().inUse >= before.inUse + 1 << 20)

    try store.defragment()

    try expectEqual(store, model)
  }

  @Test func `a cancelled one leaves no copy and a working store`() throws {
    var model = StoreModel()
    let store = try filled(&model)

    #expect(throws: StoreError.self) { try store.defragment { store.cancelDefragmentation() } }

    #expect(access(directory.path + "/defragmented", F_OK) != 0)
    try compact(store, &model)
    try expectEqual(store, model)
  }

  @Test func `a snapshot has the announced size and counts only live keys`() throws {
    var model = StoreModel()
    let store = try filled(&model)
    try model.apply((0..<15).map { .delete(key($0)) } + [.put(key(20), [1], lease: 0)], to: [store])
    _ = try store.checkpoint()

    let stream = try store.snapshotStream(compacting: true)
    var bytes: [UInt8] = []
    while let chunk = try stream.next() { bytes += chunk.bytes }
    directory.write("snapshot", bytes)

    #expect(bytes.count == stream.size)
    #expect(
      try SnapshotSummary(verifying: directory.path + "/snapshot")
        == SnapshotSummary(revision: 42, compactRevision: -1, keys: 25, leases: 0))
  }
}
