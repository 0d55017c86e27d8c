import Keyspace
import TestSupport
import Testing

@Suite struct ApplyBatchTests {
  /// Members of different releases compare the rolling hash, so it must stay as recorded for these commands.
  @Test func `a batch reports each event and lease change, and reads only what was recorded`() throws {
    let difference = try Recording("batches").difference { line in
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
        try line(
          "\(store.counter.scanned) keys, \(store.counter.values) values, hash \(batch.position.rollingHash)")
      }
    }
    #expect(difference == nil)
  }
}
