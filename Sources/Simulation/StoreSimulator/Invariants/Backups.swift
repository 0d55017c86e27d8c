internal import Bytes
internal import Checkers
internal import Keyspace
internal import Member
internal import NIOCore

/// SnapshotComplete: a snapshot from any member holds every write that was acknowledged before it was
/// requested, and its keys are exactly the cluster's at its revision.
final class Backups {
  /// Each snapshot forces a checkpoint, so frequent ones would hide bugs that need a long log.
  private static let maxPauseMilliseconds = 10_000

  private unowned let world: World
  private let directory: String
  private var random: SplitMix64

  init(_ world: World, directory: String, seed: UInt64) {
    self.world = world
    self.directory = directory
    random = SplitMix64(seed: seed)
  }

  func start() {
    world.timeline.plan(after: UInt64(random.below(Self.maxPauseMilliseconds) + 1) * 1_000_000) { [self] in
      request(from: world.members[random.below(world.members.count)])
      start()
    }
  }

  private func request(from owner: SimulatedMember) {
    guard let member = owner.member else { return }
    let acknowledged = world.recorder.highestRevision
    let parties = Unchecked((backups: self, owner: owner))
    world.tell(owner.name, "is asked for a snapshot")
    world.timeline.plan(at: world.now, for: owner.process) {
      member.prepareSnapshot(timeout: .seconds(2), on: member.eventLoop) { result in
        guard case .success = result else { return }
        parties.value.backups.check(member, of: parties.value.owner, acknowledged: acknowledged)
      }
    }
  }

  private func check(_ member: Member, of owner: SimulatedMember, acknowledged: Int64) {
    // LMDB trusts the pages that it copies, so corrupt ones could crash the simulator.
    guard owner.isChecked, owner.mayFail.isDisjoint(with: Fault.corrupting) else { return }
    do {
      let (keys, revision) = try restore(from: member)
      world.coverage.reach(.backupVerified)
      if revision < acknowledged {
        violated(owner, "is at revision \(revision), but \(acknowledged) was acknowledged before the request")
      } else if keys != world.truth.keys(at: revision) {
        violated(owner, "differs from the cluster's keys at its revision \(revision)")
      }
    } catch {
      violated(owner, "cannot be restored: \(error)")
    }
  }

  private func restore(from member: Member) throws -> (keys: Set<History.KeyValue>, revision: Int64) {
    Files.make(directory)
    defer { Files.remove(directory) }
    _ = try member.keyspace.store.copySnapshot(to: directory + "/data.mdb", compacting: true)
    return try Keyspace(store: VersionStore.open(directory: directory)).allKeys()
  }

  private func violated(_ owner: SimulatedMember, _ message: String) {
    world.violated("SnapshotComplete", "the snapshot from \(owner.name) \(message)")
  }
}
