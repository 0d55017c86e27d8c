import Bytes
import LMDB
import MemberTable
import StoreAuthorization
import Testing

@testable import Keyspace

@Suite struct SystemStorageTests {
  private let changes: [Command] =
    SystemFixture.enabling + [
      .asUser(.system, .members(.bootstrap([SystemFixture.founder]))),
      .asUser(.system, .auth(.addTokenKey(TokenKey(number: 1, createdAt: 5, secret: Secret([2]))))),
      .asUser(.system, .alarm(.activate, Alarm(member: 1, kind: .noSpace))),
    ]

  /// The version in the file's metadata record, by which the previous release accepts or refuses it.
  private func format(of fixture: SystemFixture) throws -> UInt8? {
    _ = try fixture.keyspace.store.checkpoint()
    let (environment, databases) = fixture.keyspace.store.environmentNow()
    return try environment.read { (transaction) throws(LMDBError) in
      try withBytes(bytes("position")) { (key) throws(LMDBError) in
        try transaction.handle.get(key, from: databases.meta)?[4]
      }
    }
  }

  @Test func `no part of a batch that fails is published or checkpointed`() throws {
    let fixture = try SystemFixture()
    let entries = [
      CommittedEntry(index: 1, term: 1, payload: try CommandCodec.encode(.setLevel(.v2))),
      CommittedEntry(index: 2, term: 1, payload: [9]),
    ]

    #expect(throws: KeyspaceError.self) { try fixture.keyspace.apply(entries) }

    #expect(fixture.keyspace.position.appliedIndex == 0 && fixture.keyspace.system == SystemState())
    #expect(throws: StoreError.self) { try fixture.store.checkpoint() }
  }

  @Test func `a crash at any entry leaves a state from which the log leads to the same results`() throws {
    let log = changes + [.put(PutRequest("a")), .asUser(.system, .auth(.disable)), .put(PutRequest("a"))]
    let original = try SystemFixture()
    var results: [KeyspaceError?] = []
    var survivors: [SystemFixture] = []
    for (index, command) in log.enumerated() {
      results.append(try original.refusal(of: command))
      if index.isMultiple(of: 2) { _ = try original.keyspace.store.checkpoint() }
      survivors.append(try original.crashed())
    }
    for survivor in survivors {
      let next = Int(survivor.keyspace.position.appliedIndex)
      #expect(try log[next...].map(survivor.refusal) == Array(results[next...]))
      #expect(survivor.keyspace.system == original.keyspace.system)
      #expect(survivor.keyspace.position == original.keyspace.position)
    }
  }

  @Test func `entries of one batch see each other's changes`() throws {
    let log = changes + [.delete(DeleteRequest(range: .all))]
    let entries = try log.enumerated().map {
      CommittedEntry(index: UInt64($0 + 1), term: 1, payload: try CommandCodec.encode($1))
    }
    let (whole, single) = (try SystemFixture(), try SystemFixture(changes))
    let batch = try whole.keyspace.apply(entries)
    let last = try single.apply(log[changes.count])
    #expect(batch.outcomes.last?.result == .failure(.auth(.userEmpty)))
    #expect(batch.position == last.position && batch.system == single.keyspace.system && last.system == nil)
  }

  @Test func `defragmentation, snapshots and checks carry the state`() throws {
    let source = try SystemFixture(changes)
    let store = source.keyspace.store
    _ = try store.checkpoint()
    var late: [Command] = (0..<8).map { .asUser(.system, .auth(.addRole(AuthName("role \($0)")))) }
    try store.defragment {
      guard let command = late.popLast() else { return }
      _ = try? source.apply(command)
      _ = try? store.checkpoint()
    }
    let expected = source.keyspace.system
    let copy = source.directory.copy()
    defer { withExtendedLifetime(copy) {} }
    #expect(try VersionStore.check(directory: copy.path)?.system == expected)

    let target = try SystemFixture()
    let path = target.directory.path + "/snapshot"
    _ = try store.copySnapshot(to: path, compacting: true)
    _ = try target.keyspace.store.installSnapshot(from: path)
    #expect(target.keyspace.system == expected && target.keyspace.isAuthEnabled)
    #expect(!expected.auth.roles.isEmpty && !target.keyspace.store.wantsCheckpoint)
  }

  @Test func `the file has format 2 before an upgrade and after a downgrade`() throws {
    let fixture = try SystemFixture([.put(PutRequest("a"))])
    var formats = [try format(of: fixture)]
    for level in [FeatureLevel.v2, .v1] {
      _ = try fixture.apply(.setLevel(level))
      #expect(fixture.keyspace.store.wantsCheckpoint)
      formats.append(try format(of: fixture))
    }
    #expect(formats == [2, 3, 2])
    #expect(try fixture.crashed().keyspace.system.isDowngrading)
  }

  @Test func `a file that has lost its system state is corrupt`() throws {
    let fixture = try SystemFixture(changes)
    _ = try fixture.keyspace.store.checkpoint()
    try fixture.keyspace.store.writing { (transaction, databases) throws(LMDBError) in
      try BlobRecord.remove("system", transaction, databases, ContentTally(ContentChecksums(), scan: nil))
    }
    let error = #expect(throws: StoreError.self) { try fixture.crashed() }
    #expect(error?.description.contains("corrupt") == true)
  }

  @Test func `a restored cluster keeps only the level, users and roles`() throws {
    let restored = try SystemFixture(changes).keyspace.system.restored
    #expect(restored.level == .v2 && restored.auth.isEnabled && restored.auth.users.count == 1)
    #expect(restored.alarms.isEmpty && restored.members.isEmpty && restored.auth.tokenKeys.isEmpty)
  }

  /// There are only two states, so that a store often returns to one that it has written before.
  @Test(arguments: 1...4)
  func `a checkpoint holds the state after any order of changes, snapshots and crashes`(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    let leader = try SystemFixture([.setLevel(.v2)])
    var follower = try SystemFixture([.setLevel(.v2)])
    for _ in 0..<12 {
      let change = Command.alarm(
        random.chance(50) ? .activate : .deactivate, Alarm(member: 1, kind: .noSpace))
      _ = try leader.apply(change)
      if random.chance(50) {
        _ = try follower.apply(change)
        _ = try follower.keyspace.store.checkpoint()
      } else {
        let path = follower.directory.path + "/snapshot"
        _ = try leader.keyspace.store.checkpoint()
        _ = try leader.keyspace.store.copySnapshot(to: path, compacting: random.chance(50))
        _ = try follower.keyspace.store.installSnapshot(from: path)
      }

      let restarted = try follower.crashed()

      #expect(restarted.keyspace.system == leader.keyspace.system)
      #expect(restarted.keyspace.position == leader.keyspace.position)
      if random.chance(20) { follower = restarted }
    }
  }
}
