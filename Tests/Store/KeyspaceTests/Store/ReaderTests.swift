import Bytes
import TestSupport
import Testing

@testable import Keyspace

@Suite struct ReaderTests {
  @Test(arguments: LayeredStore.Layout.allCases)
  func `every kind of reader sees the model, wherever the versions are`(layout: LayeredStore.Layout) throws {
    let layered = try LayeredStore(layout)

    try layered.store.inspect { try compare($0, layered.model, at: [2, 5, 16, 25]) }
    try layered.store.write { writer in Result { try compare(writer, layered.model, at: [19]) } }.get()
    try compare(PagedReader(layered.store), layered.model, at: [24])
  }

  @Test func `reads and writes use one session and one cursor again`() throws {
    let fixture = try SystemFixture()
    func cursor() throws -> IndexCursor {
      try fixture.store.inspect { reader in
        let cursor = try reader.session.indexCursor()
        reader.session.giveBack(cursor)
        return cursor
      }
    }
    let first = try cursor()

    _ = try fixture.apply(.put("a", "v"))
    _ = try fixture.keyspace.count(.all, revision: 0)

    #expect(try cursor() === first)
  }

  @Test func `keys that only one layer has are merged in order`() throws {
    let fixture = try SystemFixture([.put("b", "")])
    _ = try fixture.store.checkpoint()
    for key in ["a", "d"] { _ = try fixture.apply(.put(key, "")) }
    try fixture.store.freeze(nil)
    _ = try fixture.apply(.put("c", ""))

    let found = try fixture.keyspace.range(RangeQuery(range: .all)).result.keyValues

    #expect(found.flatMap(\.key) == bytes("abcd"))
  }

  /// The chain is longer than what a cursor passes without a search.
  @Test(arguments: [false, true])
  func `each of many versions within one revision is found`(isStored: Bool) throws {
    let fixture = try SystemFixture([.txn(of: Array(repeating: .put(PutRequest("a")), count: 12))])
    if isStored { _ = try fixture.store.checkpoint() }

    for revision in (0..<12).map({ Revision(main: 2, sub: $0) }) {
      let found = try fixture.store.inspect { reader in
        var walk = try reader.walk(.key("a"))
        let walked = try walk.next() ? walk.newest(atOrBefore: revision)?.info(key: []) : nil
        return try [walked?.revision, reader.newest(of: bytes("a"), atOrBefore: revision)?.revision]
      }
      #expect(found == [revision, revision])
    }
  }

  private func compare(_ reader: some VersionReading, _ model: StoreModel, at revisions: [Int64]) throws {
    let keys = LayeredStore.keys
    let ranges = [
      KeyRange.all, KeyRange(start: keys[5], end: .before(keys[8])), KeyRange(start: [9], end: .single),
      .key("x"),
    ]
    for revision in revisions {
      let versions = try keys.map { try reader.version(of: $0, at: revision) }
      try #require(versions == keys.map { model.version(of: $0, at: revision)?.info })
      for range in ranges {
        var found: [StoreModel.Stored] = []
        try reader.visit(range, at: revision) { (info) throws(KeyspaceError) in
          if found.count % 2 == 1 { _ = try reader.version(of: info.key, at: revision) }
          found.append(StoreModel.Stored(info: info, value: try reader.value(of: info)))
          return true
        }
        try #require(
          try found == model.visit(range, at: revision) && reader.count(range, at: revision) == found.count)
      }
    }
    let rest = KeyRange(start: [1], end: .unbounded)
    let stops = try [(1, true), (2, true), (Int.max, false)].map { limit, continues in
      try reader.visit(rest, at: 2, maxScanned: limit) { _ in continues }
    }
    try #require(stops == [[1], [1, 0], [1]])
    try #require(reader.leases() == model.leases.values.sorted { $0.id < $1.id })
    try #require((0...13).map(reader.lease) == (0...13).map { model.leases[$0] })
    try #require([0, 1, 2].map(reader.keys) == [[], model.keys(of: 1), model.keys(of: 2)])
  }
}

@Suite struct PagedReaderTests {
  @Test func `a page ends at its keys or its bytes`() throws {
    for page in [PageBudget(keys: 2, bytes: .max), PageBudget(keys: .max, bytes: 4)] {
      var options = SystemFixture.options
      options.steps.read = page
      let fixture = try SystemFixture(["a", "b", "c"].map { .put($0, "v") }, options: options)

      #expect(try PagedReader(fixture.store).visit(.all, at: 4, maxScanned: 9) { _ in true } == bytes("b"))
      #expect(try [0, 3].map { try fixture.keyspace.count(.all, revision: $0) } == [3, 2])
    }
  }

  @Test func `a reading ends when the oldest revision that it has used is compacted`() throws {
    let fixture = try SystemFixture(["a", "b", "c"].map { .put($0, "v") })
    let readers = [3, 2, .max].map { PagedReader(fixture.store, continuing: $0) }
    _ = try readers[2].count(.all, at: 2)

    _ = try fixture.apply(.compact(revision: 3))

    #expect(readers.map { try? $0.count(.all, at: 4) } == [3, nil, nil])
  }

  @Test(arguments: [(0, 1), (2, 3), (9, 8)])
  func `a read is repeated only after a compaction, and at most eight times`(
    compactions: Int64, expected: Int64
  ) throws {
    let fixture = try SystemFixture(Array(repeating: .put("a", "v"), count: 9))
    var attempts: Int64 = 0

    try? fixture.keyspace.atOneRevision { (_) throws(KeyspaceError) -> Void in
      attempts += 1
      if attempts <= compactions { _ = try? fixture.apply(.compact(revision: attempts)) }
      throw .compacted(compactRevision: attempts)
    }

    #expect(attempts == expected)
  }
}

@Suite struct HashTests {
  /// Members of different releases compare this hash, so its definition must not change.
  private func hash(of model: StoreModel, at revision: Int64) -> UInt32 {
    let compacted = model.position.compactRevision
    var bytes = ByteWriter()
    for key in model.versions.keys.sorted(by: KeyOrder.precedes) {
      for version in model.versions[key]!.reversed() where version.info.revision.main <= revision {
        let info = version.info
        if info.isDeletion, info.revision.main < compacted { break }
        bytes.prefixed(key)
        for number in [info.revision.main, info.revision.sub] { bytes.fixed(number) }
        bytes.flag(info.isDeletion)
        if !info.isDeletion {
          for number in [info.createRevision, info.version, info.lease, Int64(info.valueLength)] {
            bytes.fixed(number)
          }
          bytes.fixed(CRC32C.sum(version.value))
        }
        if info.revision.main <= compacted { break }
      }
    }
    return CRC32C.sum(bytes.bytes)
  }

  @Test(arguments: [LayeredStore.Layout.file, .threeLayers, .overlapping])
  func `the hash covers exactly the readable versions`(layout: LayeredStore.Layout) throws {
    var layered = try LayeredStore(layout)
    for (compacted, revision): (Int64, Int64) in [(-1, 0), (5, 5), (12, 16), (15, 18), (18, 25), (21, 23)] {
      try layered.compact(at: compacted)
      let at = revision == 0 ? 25 : revision
      let expected = KeyspaceHash(
        hash: hash(of: layered.model, at: at), compactRevision: compacted, hashRevision: at)

      var byKey = HashAccumulator(from: compacted, through: at)
      try layered.store.inspect {
        while try !byKey.page($0, PageBudget(keys: .max, bytes: .max, scanned: 1)) {}
      }

      try #require(layered.store.hashKV(at: revision) == expected && byKey.hash == expected.hash)
    }
    let outside = [20, 26].map { at in outcome { try layered.store.hashKV(at: at) } }
    #expect(outside == [.failure(.compacted(compactRevision: 21)), .failure(.futureRevision(current: 25))])
  }

  @Test func `a deletion at the compact revision is part of the hash`() throws {
    var model = StoreModel()
    let fixture = try SystemFixture()
    try model.apply([.put([1], [], lease: 0)], to: [fixture.store])
    model.position.compactRevision = 3
    try model.apply([.delete([1])], to: [fixture.store])

    #expect(try fixture.store.hashKV(at: 3).hash == hash(of: model, at: 3))
  }

  @Test func `a hash pauses after each page, and is void after a compaction`() throws {
    let fixture = try SystemFixture("aaabcde".map { .put("\($0)", "v") })
    func pauses(from compacted: Int64 = -1, _ page: PageBudget) throws -> Int? {
      var (sum, count) = (HashAccumulator(from: compacted, through: 8), 0)
      while try !fixture.store.inspect({ try sum.page($0, page) }) { count += 1 }
      return sum.isValid ? count : nil
    }

    #expect(try pauses(PageBudget(keys: 2, bytes: .max)) == 3)
    #expect(try pauses(PageBudget(keys: .max, bytes: .max, scanned: 1)) == 5)
    #expect(try pauses(PageBudget(keys: .max, bytes: .max, scanned: 2)) == 2)
    #expect(try pauses(PageBudget(keys: 1, bytes: .max)) == 7)
    #expect(try pauses(from: 1, .page) == nil)
  }
}
