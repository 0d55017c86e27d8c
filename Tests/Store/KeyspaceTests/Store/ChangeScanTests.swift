import Bytes
import TestSupport
import Testing

@testable import Keyspace

@Suite struct ChangeScanTests {
  private struct Page: Equatable {
    var events: [[Event]]
    var next: Int64
  }

  @Test func `a scan ends exactly at its limits, and each of its steps makes progress`() throws {
    var random = SeededGenerator(seed: 1)
    for layout in LayeredStore.Layout.allCases {
      var (layered, allPauses) = (try LayeredStore(layout), 0)
      try layered.compact(at: 4)
      let history = layered.model.changes(from: 4, through: 25, range: nil).map(\.events)
      for from in Array(4...26) + Array(4...26) as [Int64] {
        // A usual version of key 1 has 3 bytes, and counts as 99 against the limit of a revision.
        let read = WatchCatchUp(
          id: 0, from: from, through: from + random.oneOf(0, 3, 6),
          range: KeyRange(key: [1], rangeEnd: random.oneOf([], [0])), wantsPrevious: random.chance(70),
          maxBytes: random.oneOf(0, 3, 6, .max, .max),
          maxRevisionBytes: random.oneOf(99, 197, 198, 900, .max, .max))
        let page = PageBudget(
          keys: random.oneOf(1, 2, 9), bytes: random.oneOf(3, 6, 9999), scanned: random.oneOf(1, 3))

        var pauses = 0

        let found = outcome { try layered.store.inspect { try scan(read, page, $0, &pauses) } }

        try #require(found == outcome { try expected(read, history) }, "\(layout) \(read)")
        let changes = history.joined().count { (read.from...read.through).contains($0.revision.main) }
        // A change may take one step, and its previous version another.
        try #require(pauses <= 2 * changes, "\(layout) \(read)")
        allPauses += pauses
      }
      #expect(allPauses > 0, "no scan has met the budget of its page")
    }
  }

  private func scan(
    _ read: WatchCatchUp, _ page: PageBudget, _ reader: StoreReader, _ pauses: inout Int
  ) throws -> Page {
    var scan = try ChangeScan(
      from: read.from, through: read.through, range: read.range, wantsPrevious: read.wantsPrevious,
      maxBytes: read.maxBytes, maxRevisionBytes: read.maxRevisionBytes, at: reader.position, page: page)
    while try !scan.step(reader) { pauses += 1 }
    return Page(events: scan.changes.map(\.events), next: scan.next)
  }

  private func expected(_ read: WatchCatchUp, _ history: [[Event]]) throws -> Page {
    func size(_ versions: [KeyValue]) -> Int { versions.reduce(0) { $0 + $1.key.count + $1.value.count } }
    var (page, bytes, previousBytes) = (Page(events: [], next: read.from), 0, 0)
    for all in history where (read.from...read.through).contains(all[0].revision.main) {
      var events = all.filter { read.range.contains($0.keyValue.key) }
      for at in events.indices where !read.wantsPrevious { events[at].previous = nil }
      let (new, old) = (events.map(\.keyValue), events.compactMap(\.previous))
      let isTooLarge = size(new + old) + 96 * (new + old).count > read.maxRevisionBytes
      if page.events.isEmpty, isTooLarge { throw KeyspaceError.responseTooLarge }
      if !page.events.isEmpty, isTooLarge || max(bytes, previousBytes) >= read.maxBytes { break }
      (bytes, previousBytes) = (bytes + size(new), previousBytes + size(old))
      page = Page(events: page.events + [events], next: page.next + 1)
    }
    return page
  }

  @Test func `previous versions count across the steps of a revision`() throws {
    var options = SystemFixture.options
    options.steps.read.keys = 1
    let both = Command.txn(of: [.put(PutRequest("a")), .put(PutRequest("b"))])
    let fixture = try SystemFixture([.put("a", "1234"), .put("b", "1234"), both, both], options: options)

    let ends = try [10, 11].map {
      try fixture.keyspace.changes(from: 4, through: 5, range: nil, wantsPrevious: true, maxBytes: $0).next
    }

    #expect(ends == [5, 6])
  }

  @Test func `previous versions count across steps that end with a revision`() throws {
    var options = SystemFixture.options
    options.steps.read.keys = 1
    let fixture = try SystemFixture(
      ["a", "b", "c"].map { .put($0, "1234") } + ["a", "b", "c"].map { .put($0, "") }, options: options)

    let read = try fixture.keyspace.changes(
      from: 5, through: 7, range: nil, wantsPrevious: true, maxBytes: 10)

    #expect(read.next == 7)
  }

  @Test func `a scan passes revisions that have no changes`() throws {
    let fixture = try SystemFixture([.put("a", "v")])
    try fixture.store.write { $0.setPosition(StorePosition(revision: 9, appliedIndex: 2)) }

    let read = try fixture.keyspace.changes(
      from: 2, through: 9, range: nil, wantsPrevious: false, maxBytes: 99)

    #expect(read.next == 10)
  }

  @Test func `a compaction beyond its start refuses a scan, and ends one that has begun`() throws {
    let fixture = try SystemFixture([.put("a", "1"), .put("a", "2")])
    func begin() throws -> ChangeScan {
      try ChangeScan(
        from: 2, through: 3, range: nil, wantsPrevious: false, maxBytes: 9, maxRevisionBytes: 999,
        at: fixture.store.position, page: .page)
    }
    var scan = try begin()

    _ = try fixture.apply(.compact(revision: 3))

    #expect((try? begin()) == nil)
    #expect(
      outcome { try fixture.store.inspect { try scan.step($0) } } == .failure(.compacted(compactRevision: 3)))
  }

  @Test(arguments: [(8189, 5), (8190, 4)])
  func `a scan ends after 8192 changes, and each KiB that it skips counts as one`(kibibytes: Int, next: Int64)
    throws
  {
    let fixture = try SystemFixture([
      .put("a", "1"), .put("b", String(repeating: String(repeating: "v", count: 1024), count: kibibytes)),
      .put("a", "2"),
    ])
    _ = try fixture.store.checkpoint()

    let read = try fixture.keyspace.changes(
      from: 2, through: 9, range: .key("a"), wantsPrevious: true, maxBytes: 9)

    #expect(read.next == next && read.changes.count == next - 3)
  }
}
