import Testing

@testable import Keyspace

/// etcd lets a txn put a key and delete a range without an end that holds it, in either order.
struct CompactRevisionTests {
  @Test(arguments: [false, true], [false, true])
  func `compaction keeps both changes of one key at its revision`(deletesFirst: Bool, isStored: Bool) throws {
    // Given a key that revision 3 changes twice.
    let directory = StoreDirectory()
    let keyspace = Keyspace(store: try VersionStore.open(directory: directory.path))
    var index: UInt64 = 0
    func apply(_ command: Command) throws {
      index += 1
      _ = try keyspace.apply([
        CommittedEntry(index: index, term: 1, payload: try CommandCodec.encode(command))
      ])
    }
    func compactPhysically() throws {
      _ = try keyspace.store.checkpoint()
      while try keyspace.store.compactStep(maxRevisions: 1) {}
    }
    let put = PutRequest(key: [7], value: [1])
    let both: [TxnRequest.Operation] = [
      .delete(DeleteRequest(range: KeyRange(start: [7], end: .unbounded))), .put(put),
    ]
    try apply(.put(put))
    try apply(.txn(TxnRequest(compares: [], success: deletesFirst ? both : both.reversed(), failure: [])))
    if isStored { _ = try keyspace.store.checkpoint() }

    // When the store is compacted at that revision.
    try apply(.compact(revision: 3))
    let hash = try keyspace.store.hashKV(at: 0)
    try compactPhysically()

    // Then a watch from there gets both, and the hash does not depend on what is on disk.
    let changes = try keyspace.changes(
      from: 3, through: 3, range: nil, wantsPrevious: false, maxBytes: .max, maxRevisionBytes: .max
    ).changes
    #expect(changes.flatMap(\.events).map(\.kind) == (deletesFirst ? [.delete, .put] : [.put, .delete]))
    #expect(try keyspace.store.hashKV(at: 0) == hash)

    // And the next compaction leaves the key as the txn left it.
    try apply(.put(PutRequest(key: [1], value: [1])))
    try apply(.compact(revision: 4))
    try compactPhysically()
    let found = try keyspace.range(RangeQuery(range: KeyRange(start: [7], end: .single))).result
    #expect(found.count == (deletesFirst ? 1 : 0))
    withExtendedLifetime(directory) {}
  }
}
