import Bytes
import Dispatch
import Synchronization
import Testing

@testable import Keyspace

/// A transaction that writes may also scan any number of keys.
@Suite struct LongWriteTests {
  private static func key(_ number: Int) -> [UInt8] { [UInt8(number >> 8), UInt8(number & 255)] }

  /// Counts in `keys` with pages of 10, and returns how many keys that has looked at too.
  private func count(_ range: KeyRange, in keys: [[UInt8]], _ counts: inout SegmentCounts) throws
    -> (count: Int64, scanned: Int)
  {
    var scanned = 0
    let count = try counts.count(range) { part in
      let page = keys.lazy.filter(part.contains).prefix(10).map { $0 } as [[UInt8]]
      scanned += page.count
      return (Int64(page.count), page.count == 10 ? page.last : nil)
    }
    return (count, scanned)
  }

  @Test func `overlapping ranges are counted in one pass, although keys change between them`() throws {
    var (keys, counts, random) = (
      (0..<400).map { Self.key(2 * $0) }, SegmentCounts(), SeededGenerator(seed: 1)
    )
    var scanned = 0

    for _ in 0..<100 {
      let end: KeyRange.End = random.chance(20) ? .unbounded : .before(Self.key(600 + random.below(200)))
      let range = KeyRange(start: Self.key(random.below(200)), end: end)
      let result = try count(range, in: keys, &counts)
      try #require(result.count == Int64(keys.count(where: range.contains)))
      scanned += result.scanned

      let changed = Self.key(random.below(800))
      let exists = keys.contains(changed)
      keys = exists ? keys.filter { $0 != changed } : (keys + [changed]).sorted(by: KeyOrder.precedes)
      counts.add(exists ? -1 : 1, at: changed)
    }

    #expect(scanned < 400 + 100 * 20)
  }

  @Test func `during a scan, readers see the state before the write, and leases and checkpoints wait`() throws
  {
    let directory = StoreDirectory()
    let keyspace = Keyspace(store: try VersionStore.open(directory: directory.path))
    let setup: [Command] = [.put(PutRequest("a")), .leaseGrant(id: 1, ttl: 9)]
    _ = try keyspace.apply(
      zip(1..., setup).map { CommittedEntry(index: $0, term: 1, payload: try CommandCodec.encode($1)) })
    let (others, hasRead) = (DispatchGroup(), DispatchSemaphore(value: 0))
    let seen = Mutex<(count: Int64?, leased: Int?, checkpoint: Int64?)>((nil, nil, nil))
    var hasReadDuringScan = false

    try keyspace.store.write { (writer) throws(KeyspaceError) in
      _ = try Apply.apply(.put(PutRequest("b", lease: 1)), to: &writer, collectsPrevious: false)
      try writer.visit(.all, at: 3) { _ in
        DispatchQueue(label: "lease").async(group: others) {
          let keys = try? keyspace.keys(of: 1)
          seen.withLock { $0.leased = keys?.count }
        }
        DispatchQueue(label: "checkpoint").async(group: others) {
          let position = try? keyspace.store.checkpoint()
          seen.withLock { $0.checkpoint = position?.revision }
        }
        DispatchQueue(label: "range").async(group: others) {
          let count = try? keyspace.count(.all)
          seen.withLock { $0.count = count }
          hasRead.signal()
        }
        hasReadDuringScan = hasRead.wait(timeout: .now() + 30) == .success
        return false
      }
      _ = try Apply.apply(.put(PutRequest("c", lease: 1)), to: &writer, collectsPrevious: false)
    }
    others.wait()

    let (count, leased, checkpoint) = seen.withLock { $0 }
    #expect(hasReadDuringScan && count == 1 && leased == 2 && checkpoint == 4)
  }
}
