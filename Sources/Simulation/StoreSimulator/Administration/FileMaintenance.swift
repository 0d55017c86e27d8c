internal import Bytes
internal import Checkers
internal import Keyspace
internal import Member
internal import NIOCore

/// Defragments and reopens the keyspace's file during one life of a member. Each step is an event, so checkpoints,
/// compactions, snapshots and crashes come in between.
///
/// FileKeepsContent: afterwards the member has the same history as before, and the cluster's keys.
struct FileMaintenance {
  private unowned let host: SimulatedMember
  private let member: Member
  private let random: SplitMix64

  init(of host: SimulatedMember, _ member: Member, random: SplitMix64) {
    self.host = host
    self.member = member
    self.random = random
  }

  private var store: VersionStore { member.keyspace.store }

  func start() {
    plan(within: 8_000_000_000) { next in
      host.world.coverage.reach(.fileReopened, when: store.reopenFile())
      try checkKeys()
      let next = Unchecked(next)
      member.awaitCompaction(timeout: .milliseconds(200), on: member.eventLoop) { _ in next.value.defragment()
      }
    }
  }

  private func defragment() {
    plan(within: 1_000_000) { next in
      host.world.tell(host.name, "defragments")
      try store.beginDefragmentation()
      next.copy(since: store.checkpointPosition)
    }
  }

  private func copy(since checkpoint: StorePosition) {
    plan(within: 100_000_000) { next in
      if try store.continueDefragmentation() { return next.copy(since: checkpoint) }
      next.finish(since: checkpoint)
    }
  }

  private func finish(since checkpoint: StorePosition) {
    plan(within: 100_000_000) { next in
      let before = try store.hashKV(at: 0).hash
      try store.finishDefragmentation()
      store.endDefragmentation()
      if try store.hashKV(at: 0).hash != before { violated("has another history") }
      try checkKeys()
      host.world.coverage.reach(
        store.checkpointPosition == checkpoint ? .defragmented : .defragmentedWhileWritten)
      next.start()
    }
  }

  private func checkKeys() throws {
    let (keys, revision) = try member.keyspace.allKeys()
    if keys != host.world.truth.keys(at: revision) {
      violated("differs from the cluster at revision \(revision)")
    }
  }

  private func plan(within limit: UInt64, _ step: @escaping (FileMaintenance) throws -> Void) {
    var random = random
    host.process.finish(.other, after: random.next() % limit, life: host.process.life) {
      do {
        if host.isChecked { try step(FileMaintenance(of: host, member, random: random)) }
      } catch StoreError.defragmentation(let reason) where reason.hasPrefix("a snapshot") {
        store.endDefragmentation()
        FileMaintenance(of: host, member, random: random).start()
      } catch {
        store.endDefragmentation()
        host.explain("failed to maintain its file: \(error)", by: Fault.corrupting)
      }
    }
  }

  private func violated(_ message: String) {
    host.world.violated("FileKeepsContent", "after its file was replaced, \(host.name) \(message)")
  }
}

extension Keyspace {
  func allKeys() throws -> (keys: Set<History.KeyValue>, revision: Int64) {
    let (result, revision) = try range(RangeQuery(range: KeyRange(start: [0], end: .unbounded)))
    return (Set(result.keyValues.map { History.KeyValue($0) }), revision)
  }
}
