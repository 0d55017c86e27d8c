import Keyspace
import Testing

@Suite struct ApplyBatchTests {
  /// Members of different releases compare the rolling hash. These are its values after each batch, and never change.
  private static let rollingHashes: [UInt64] = [
    7_567_297_962_060_740_370, 12_006_372_794_903_610_033, 6_616_100_333_145_270_643,
    6_656_940_575_263_749_985, 4_068_156_419_452_005_634, 6_971_022_976_869_062_518,
    3_695_256_798_986_677_360, 2_180_054_728_893_818_261, 11_762_563_459_901_426_801,
    6_783_579_536_057_700_357, 17_628_515_009_493_162_754, 455_732_437_851_701_614,
  ]

  @Test func `a batch reports each event and lease change, and has the hash of all releases`() throws {
    var (store, naive, random) = (ModelStore(), NaiveKeyspace(), RandomCommands(seed: 3))
    var leases: [LeaseID: StoredLease] = [:]
    for round in 0..<12 {
      var (entries, events) = ([CommittedEntry](), [Event]())
      var results: [Result<CommandResult, KeyspaceError>?] = []
      for index in 40 * round + 1...40 * round + 40 {
        random.revision = naive.revision
        let command = random.next()
        let (result, changes) = naive.apply(command)
        entries.append(
          CommittedEntry(index: UInt64(index), term: 2, payload: try CommandCodec.encode(command)))
        results.append(result)
        events += changes
      }
      let collects = round % 2 == 0
      for at in events.indices where !collects { events[at].previous = nil }

      let batch = try Apply.apply(entries, to: &store, collectsPrevious: collects)

      for change in batch.leaseChanges {
        switch change {
        case .granted(let id, let ttl): leases[id] = StoredLease(id: id, ttl: ttl, remaining: 0)
        case .revoked(let id): leases[id] = nil
        case .checkpointed(let left): leases[left.id]?.remaining = left.seconds
        }
      }
      try #require(batch.outcomes.map(\.result) == results && batch.changes.flatMap(\.events) == events)
      try #require(try leases == naive.leases && Set(store.leases()) == Set(leases.values))
      #expect(batch.position.rollingHash == Self.rollingHashes[round])
    }
  }

  @Test(arguments: [false, true])
  func `a put scans no other key, and reads a value only for a previous version`(collectsPrevious: Bool)
    throws
  {
    var store = ModelStore()
    let keys = (0..<20).map { "k\($0)" }
    for key in keys { _ = try Apply.apply(.put(key, "old"), to: &store, collectsPrevious: false) }

    for key in keys { _ = try Apply.apply(.put(key, "new"), to: &store, collectsPrevious: collectsPrevious) }

    #expect(store.counter.scanned == 0 && store.counter.values <= (collectsPrevious ? keys.count : 0))
  }
}
