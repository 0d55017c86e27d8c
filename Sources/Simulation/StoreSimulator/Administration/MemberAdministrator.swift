internal import Bytes
internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import Keyspace
internal import Member
internal import MemberTable
internal import NIOCore
internal import Raft
internal import StoreConfiguration
internal import SwiftProtobuf

/// Adds, promotes, updates and removes members through the Cluster service, and starts and retires their machines.
///
/// It asks for anything that the cluster must either survive or refuse. It holds back only where the cluster
/// cannot know the danger, because a member's data has been corrupted or lost unnoticed.
final class MemberAdministrator {
  private static let second: UInt64 = 1_000_000_000
  private unowned let world: World
  private let console: Console
  private var random: SplitMix64
  private var isStopped = false
  /// From when on every member must have noticed that the broken one is gone.
  private var breakdownKnownAt: UInt64 = 0

  init(_ world: World, random: SplitMix64) {
    self.world = world
    self.random = random
    console = Console(world, random: self.random.split())
  }

  func start() {
    pause()
  }

  /// From now on it only completes what it has begun.
  func stop() {
    isStopped = true
  }

  private var table: MemberTable { world.truth.system.members }
  private var broken: SimulatedMember? { world.hosts.first { $0.standing == .broken } }

  /// The ID that `member list` shows, which is that of the member's present data directory.
  private func listedID(_ slot: UInt64) -> UInt64 {
    let listed = world.leader?.member?.status.members.map(\.id.rawValue)
    return listed?.first { MemberTable.isSameSlot($0, slot) } ?? slot
  }

  private func pause() {
    world.timeline.plan(after: random.next() % (2 * Self.second)) { [self] in
      for host in world.hosts { tend(host) }
      if !act() { pause() }
    }
  }

  /// Sooner or later starts a member that was added, moves one that was updated, and retires one that was removed.
  private func tend(_ host: SimulatedMember) {
    guard isStopped || random.chance(0.6) else { return }
    // A member that is leaving still votes, so it must be where the others look for it too.
    let record = (table.members + table.leaving).first { host.holds(MemberID($0.id)) }
    if let url = record?.peerURLs.first.flatMap({ MemberURL($0) }), url.address != host.configuration.peer {
      host.move(to: url)
    }
    host.restartIfFileIsStale()
    switch host.standing {
    case .spare:
      let added = table.members.first { $0.peerURLs.contains(host.configuration.peerURL) }
      if let added { host.provision(as: added.id) }
    case .member, .broken, .removed:
      guard !table.isEmpty, host.record == nil, world.members.contains(where: { $0 !== host }) else { return }
      if host.standing == .member { host.standing = .removed }
      if table.wasRemoved(host.slot) { host.retire() }
    }
  }

  /// Returns whether it has made a call, after which it goes on by itself.
  private func act() -> Bool {
    if let broken, isStopped || random.chance(0.25) { return remove(broken) }
    guard !isStopped else { return removeMemberWithoutMachine() }
    let anyone = world.members[random.below(world.members.count)]
    if broken != nil, world.now > breakdownKnownAt, random.chance(0.5) { return remove(anyone) }
    switch random.below(12) {
    case 0..<4: return add()
    case 4..<7: return promote()
    case 7: return update(anyone)
    case 8: return remove(anyone)
    case 9: return remove(world.leader ?? anyone)
    default: return breakDown(anyone)
    }
  }

  /// A request to add a member can time out and still commit, after its machine has joined and moved to another port.
  private func removeMemberWithoutMachine() -> Bool {
    let record = table.members.first { record in
      record.name.isEmpty && !world.hosts.contains { $0.holds(MemberID(record.id)) }
    }
    guard let record else { return false }
    let request = Etcdserverpb_MemberRemoveRequest.with { $0.id = record.id }
    console.call(RPC.Cluster.memberRemove, request) { [self] _, _ in pause() }
    return true
  }

  private func add() -> Bool {
    let spares = world.hosts.filter { $0.standing == .spare }
    guard !spares.isEmpty else { return false }
    var request = Etcdserverpb_MemberAddRequest()
    request.peerUrls = [spares[random.below(spares.count)].configuration.peerURL]
    request.isLearner = random.chance(0.5)
    console.call(RPC.Cluster.memberAdd, request) { [self] status, _ in
      world.coverage.reach(request.isLearner ? .learnerAdded : .voterAdded, when: status.code == .ok)
      pause()
    }
    return true
  }

  private func promote() -> Bool {
    guard let learner = table.members.first(where: \.isLearner) else { return false }
    let request = Etcdserverpb_MemberPromoteRequest.with { $0.id = listedID(learner.id) }
    console.call(RPC.Cluster.memberPromote, request) { [self] status, _ in
      world.coverage.reach(.learnerPromoted, when: status.code == .ok)
      pause()
    }
    return true
  }

  /// Gives the member another port. It moves there when it is next tended.
  private func update(_ host: SimulatedMember) -> Bool {
    var request = Etcdserverpb_MemberUpdateRequest()
    request.id = listedID(host.slot)
    let peer = host.configuration.peer
    request.peerUrls = ["http://\(peer.host):\(peer.port == 2380 ? 2390 : 2380)"]
    console.call(RPC.Cluster.memberUpdate, request) { [self] status, _ in
      world.coverage.reach(.memberUpdated, when: status.code == .ok)
      pause()
    }
    return true
  }

  /// Takes a member's machine down for good.
  private func breakDown(_ host: SimulatedMember) -> Bool {
    guard broken == nil, world.isFounded, !table.isEmpty, world.canLoseData(of: host) else { return false }
    host.kill()
    world.tell(host.name, "breaks down")
    host.standing = .broken
    host.endangeredIDs.insert(host.lastID)
    let slowest = world.hosts.map(\.electionTimeout).max() ?? .zero
    breakdownKnownAt = world.now + Network.giveUp + 2 * UInt64(slowest / .nanoseconds(1))
    return false
  }

  private func remove(_ host: SimulatedMember) -> Bool {
    let wasRequested = host.mayBeRemoved
    host.mayBeRemoved = true
    let endangered = world.hosts.filter { $0 !== host && $0.isEndangered }
    let isDangerKnown =
      world.now > breakdownKnownAt && endangered.allSatisfy { $0.standing == .broken }
      && world.hosts.allSatisfy { $0 === host || !$0.mayBeRemoved }
    guard isDangerKnown || world.toleratesLoss(of: endangered.count) else {
      host.mayBeRemoved = wasRequested
      return false
    }
    let isLeader = host === world.leader
    let request = Etcdserverpb_MemberRemoveRequest.with { $0.id = listedID(host.slot) }
    console.call(RPC.Cluster.memberRemove, request) { [self] status, response in
      let isRefused = ["unhealthy cluster", "not enough started members"].contains(
        where: status.message.hasSuffix)
      if isRefused || RetryPolicy.isSurelyUndone(status) { host.mayBeRemoved = wasRequested }
      world.coverage.reach(.removalRefused, when: isRefused && !endangered.isEmpty)
      world.coverage.reach(.leaderRemoved, when: status.code == .ok && isLeader)
      if status.code == .ok { removed(host, response) }
      pause()
    }
    return true
  }

  /// RemovalKeepsQuorum: the voters that remain have a quorum without the broken one.
  private func removed(_ host: SimulatedMember, _ response: ByteBuffer) {
    world.coverage.reach(.brokenMemberRemoved, when: host.standing == .broken)
    let remaining =
      (try? ProtobufBytes.decode(Etcdserverpb_MemberRemoveResponse.self, response))?.members ?? []
    let voters = remaining.filter { !$0.isLearner }.map { MemberID($0.id) }
    if let broken, world.truth.isVoter(broken), voters.count <= 2, voters.contains(where: broken.holds) {
      world.violated("RemovalKeepsQuorum", "\(host.name) was removed although \(broken.name) is down")
    }
    // The response is the administrator's permission to switch the machine off.
    if random.chance(0.5), world.members.contains(where: { $0 !== host }) { host.retire() }
  }
}
