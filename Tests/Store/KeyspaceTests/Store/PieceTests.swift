import Bytes
import LMDB
import Testing

@testable import Keyspace

/// How versions are cut into records, and transactions into pieces.
@Suite struct PieceTests {
  private let directory = StoreDirectory()
  private let options = StoreOptions(initialMapSize: 16 << 20, pieceBytes: 32 << 10)

  @Test(arguments: [
    (100, [100]), (4076, [4076]), (4077, [4076, 1]), (6076, [4076, 2000]), (6077, [6077]), (8172, [8172]),
    (8250, [8172, 78]), (32_749, [32_748, 1]), (37_000, [32_748, 4076, 176]),
  ])
  func `a short end of a version is a piece of its own`(total: Int, expected: [Int]) {
    var (pieces, rest) = ([Int](), total)
    while rest > 0 {
      pieces.append(RevisionRecord.pieceLength(of: rest))
      rest -= pieces[pieces.count - 1]
    }
    #expect(pieces == expected)
  }

  @Test(arguments: [(puts: 40, isUrgent: false), (puts: 140, isUrgent: true)])
  func `a checkpoint does not pause while its generation fills the Delta`(puts: Int, isUrgent: Bool) throws {
    let options = StoreOptions(deltaLimit: 1 << 20, initialMapSize: 16 << 20)
    let store = try VersionStore.open(directory: directory.path, options: options)
    var model = StoreModel()
    let value = [UInt8](repeating: 1, count: 8192)
    for _ in 0..<puts { try model.apply([.put([1], value, lease: 0)], to: [store]) }

    try store.freeze(nil)

    #expect(!store.wantsCheckpoint)
    #expect(store.pacer.isUrgent() == isUrgent)
  }

  @Test func `values of 8 KiB take little more than that, and a compaction frees all of it`() throws {
    let store = try VersionStore.open(directory: directory.path, options: options)
    var model = StoreModel()
    let value = (0..<8192).map { UInt8(truncatingIfNeeded: $0 * 7 + $0 / 256) }
    for _ in 0..<200 { try model.apply([.put([1], value, lease: 0)], to: [store]) }
    _ = try store.checkpoint()
    #expect(try store.sizes().inUse < 200 * 8700)

    model.position.compactRevision = model.position.revision
    try model.change([store]) { _ in }
    _ = try store.checkpoint()
    while try store.compactStep(maxRevisions: 1000) {}

    // One version in the index, and its two pieces.
    #expect(try VersionStore.check(directory: directory.path)?.records == 3)
    let query = RangeQuery(range: KeyRange(start: [1], end: .single))
    #expect(try Keyspace(store: store).range(query).result.keyValues.map(\.value.array) == [value])
  }

  @Test func `a defragmentation drops the ends that an earlier release's compaction has left`() throws {
    var options = options
    options.steps.checkRecords = 2
    let store = try VersionStore.open(directory: directory.path, options: options)
    var model = StoreModel()
    let value = [UInt8](repeating: 1, count: 8192)
    for _ in 0..<2 { try model.apply([.put([1], value, lease: 0)], to: [store]) }
    _ = try store.checkpoint()
    var (meta, key, chunk) = (store.meta, [UInt8](), [UInt8]())
    KeyEncoding.encode([1], into: &key)
    RevisionRecord.key(Revision(main: 2), chunk: 0, into: &chunk)
    try store.writing { (transaction, databases) throws(LMDBError) in
      let tally = ContentTally(meta.content, scan: nil)
      var index = try IndexWriter(transaction, databases, tally)
      try index.remove(key, Revision(main: 2), transaction)
      try tally.remove(chunk, from: .revisions, transaction, databases)
      meta.content = tally.checksums
      try meta.write(transaction, databases.meta)
    }
    store.meta = meta
    #expect(try VersionStore.check(directory: directory.path)?.records == 4)

    // A check that has counted such an end must not miss it afterwards.
    _ = try store.verifyStep()
    try store.defragment()
    while try !store.verifyStep() {}
    try model.apply([.put([2], [2], lease: 0)], to: [store])
    _ = try store.checkpoint()

    // The second version with its two pieces, and the new key with one.
    #expect(try VersionStore.check(directory: directory.path)?.records == 5)
  }

  @Test func `a key that spans pieces is read from history`() throws {
    let store = try VersionStore.open(directory: directory.path, options: options)
    var model = StoreModel()
    let key = (0..<4500).map { UInt8(truncatingIfNeeded: $0 / 7) }
    try model.apply([.put(key, [1, 2, 3], lease: 0)], to: [store])
    _ = try store.checkpoint()

    let found = try Keyspace(store: store).changes(
      from: 2, through: 2, range: nil, wantsPrevious: false, maxBytes: .max)

    #expect(found.changes.flatMap(\.events).map(\.keyValue) == [model.keyValue(model.versions[key]![0])])
  }

  @Test(arguments: [true, false])
  func `a file is preloaded to its end, unless it is too large to stay cached`(fits: Bool) throws {
    let store = try VersionStore.open(directory: directory.path, options: StoreOptions(readAhead: fits))
    var model = StoreModel()
    try model.apply([.put([1], [UInt8](repeating: 1, count: 5 << 20), lease: 0)], to: [store])
    _ = try store.checkpoint()

    let offsets = Array(sequence(first: 0, next: store.preload))

    #expect(offsets == (fits ? [0, 4 << 20] : [0]))
  }

  @Test func `stored values are read and prefetched while the applier holds the store`() throws {
    let store = try VersionStore.open(directory: directory.path, options: options)
    var model = StoreModel()
    try model.apply([.put([1], [7], lease: 0)], to: [store])
    _ = try store.checkpoint()
    try model.apply([.put([2], [8], lease: 0)], to: [store])
    let versions = model.visit(KeyRange(start: [0], end: .unbounded), at: 3).map(\.info)
    let reader = CheckpointReader(store)

    let values = try store.write { _ in
      reader.prefetch(RangeQuery(range: KeyRange(start: [0], end: .unbounded)))
      return versions.map(reader.value)
    }

    #expect(values == [[7], nil])
    #expect(!store.isInDelta([1]) && store.isInDelta([2]))
  }
}
