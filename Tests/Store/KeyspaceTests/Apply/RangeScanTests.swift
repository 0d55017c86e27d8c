import TestSupport
import Testing

@testable import Keyspace

/// Each key takes 100 bytes in a response, or 98 without its value, so that the limits are often met exactly.
@Suite struct RangeScanTests {
  private var store = ModelStore()
  private var naive = NaiveKeyspace()
  private var random = SeededGenerator(seed: 1)

  @Test mutating func `a scan in any steps gives the naive result, and reads each key once`() throws {
    for (key, value) in zip("3152641326", "4123521142") {
      _ = try Apply.apply(.put("k\(key)", "v\(value)"), to: &store, collectsPrevious: false)
      _ = naive.apply(.put("k\(key)", "v\(value)"))
    }
    for order in [RangeQuery.SortOrder.none, .ascend, .descend] {
      for target in [RangeQuery.SortTarget.key, .version, .create, .mod, .value] {
        for _ in 0..<40 { try compare(query(order, target)) }
      }
    }
  }

  private mutating func query(_ order: RangeQuery.SortOrder, _ target: RangeQuery.SortTarget) -> RangeQuery {
    let end: String = random.oneOf("", "k1", "k3\0", "\0", "\0", "\0", "l", "l")
    var query = RangeQuery(range: KeyRange(key: bytes("k1"), rangeEnd: bytes(end)))
    (query.sortOrder, query.sortTarget, query.limit) = (order, target, random.oneOf(0, 1, 2, 3, 6))
    (query.keysOnly, query.countOnly) = (random.chance(30), random.chance(10))
    query.revision = random.oneOf(0, 0, 0, 0, 7, 11, 11, 12)
    switch random.below(8) {
    case 0: query.minModRevision = 8
    case 1: query.maxModRevision = 9
    case 2: query.minCreateRevision = 4
    case 3: query.maxCreateRevision = 5
    default: break
    }
    return query
  }

  private mutating func compare(_ query: RangeQuery) throws {
    let budget = PageBudget(keys: random.oneOf(1, 2, .max), bytes: random.oneOf(4, 8, .max))
    let (limit, streams) = (random.oneOf(196, 200, 300, 600, Int.max), random.chance(30))
    let expected = naive.range(query)
    let size = ((try? expected.get().keyValues.count) ?? 0) * (query.keysOnly ? 98 : 100)
    var (pauses, heldBytes) = (0, 0)
    (store.counter.values, store.counter.scanned) = (0, 0)

    let result = outcome {
      var (scan, taken) = (try RangeScan(query, at: store.position, maxBytes: limit), [KeyValue]())
      while try !scan.step(store, budget) {
        (pauses, heldBytes) = (pauses + 1, max(heldBytes, scan.heldBytes))
        if streams { taken += scan.takeFound() }
      }
      return RangeResult(
        keyValues: taken + scan.result.keyValues, more: scan.result.more, count: scan.result.count)
    }

    // Sorting may take more memory than the response, but never more than all six keys.
    let isSorted = query.sortTarget != .key || query.sortOrder == .descend
    let isRefused = size > limit || (isSorted && limit < 600 && result == .failure(.responseTooLarge))
    try #require(result == (isRefused ? .failure(.responseTooLarge) : expected), "\(query)")
    // There are six keys, and each may take a step to find and one to fetch. Two steps may look at the same key.
    let needsValues = !query.countOnly && (!query.keysOnly || query.sortTarget == .value)
    try #require(store.counter.scanned <= 6 + pauses && pauses <= 2 * 6, "\(query)")
    // Between two trims, a scan may hold twice the limit of its response.
    try #require(heldBytes <= 600 && heldBytes / 2 <= limit, "\(query)")
    try #require(store.counter.values <= (needsValues ? 6 : 0), "\(query)")
    if limit == .max, query.revision < 12 { try #require(RangeScan.measure(query, in: store) == size) }
  }
}

@Suite struct RangeScanLimitTests {
  @Test func `a sorted scan holds at most twice its limit and 1024 more keys`() throws {
    var store = ModelStore()
    for number in 0..<1026 { try store.pretendPut([UInt8(number / 256), UInt8(number % 256)], length: 0) }
    var query = RangeQuery(range: .all)
    (query.sortOrder, query.limit) = (.descend, 1)
    var scan = try RangeScan(query, at: store.position)

    let held = try [1025, 1].map { keys in
      _ = try scan.step(store, PageBudget(keys: keys, bytes: .max))
      return scan.heldBytes / 98
    }

    #expect(held == [1025, 1])
  }

  @Test func `a compaction beyond its revision refuses a scan, and ends one that has begun`() throws {
    var (store, query) = (ModelStore(), RangeQuery(range: .all))
    query.revision = 2
    var scan = try RangeScan(query, at: StorePosition(revision: 3, compactRevision: 2))

    store.setPosition(StorePosition(revision: 3, compactRevision: 3))

    #expect(outcome { try scan.step(store, .page) } == .failure(.compacted(compactRevision: 3)))
    #expect((try? RangeScan(query, at: store.position)) == nil)
  }
}
