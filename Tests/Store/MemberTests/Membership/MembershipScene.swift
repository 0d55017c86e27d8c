import Keyspace
import Logging
import MemberTable
import Raft
import StoreConfiguration

@testable import Member

/// The `ClusterMembership` of a founder with an empty directory. The test plays its two peers, and nothing is saved.
struct MembershipScene {
  let configuration: ClusterConfiguration
  var membership: ClusterMembership
  var seen: MembershipObservation
  /// The outputs so far, each as the name of its case.
  private(set) var done: [String] = []
  private(set) var log: [String] = []

  init(
    usesFlags: Bool = false, exists: Bool = false, cached: (ClusterConfiguration) -> TableCopy? = { _ in nil }
  ) {
    var configuration = ClusterConfiguration(
      name: "scene",
      members: ["a", "b", "c"].map {
        MemberConfiguration(
          name: $0, listenClientURLs: [MemberURL(Address(host: $0, port: 2379))],
          listenPeerURLs: [MemberURL(Address(host: $0, port: 2380))])
      })
    configuration.isOnlyInitial = usesFlags
    if exists { configuration.members[0].initialClusterState = .existing }
    let (own, founders) = (configuration.members[0], Membership(voters: configuration.initialVoters))
    let identity = DataIdentity(
      directory: "/nowhere", clusterID: configuration.clusterID, slot: configuration.slot(of: own),
      incarnation: 1)
    let view = MemberView(
      configuration: configuration, own: own, identity: identity, system: SystemState(), appliedIndex: 0,
      cached: cached(configuration), hasDowngradeMarker: true)
    self.configuration = configuration
    membership = ClusterMembership(
      MemberSettings(configuration: configuration, member: own, seed: 1), identity: identity, view: view,
      restored: RestoredState(initialMembership: founders), appliedTerm: 0, cached: cached(configuration))
    seen = MembershipObservation(now: MonotonicTime(nanoseconds: 0), appliedMembership: founders)
    run { $0.startedListening($1) }
  }

  var b: MemberID { configuration.slot(of: configuration.members[1]).initialID }
  var c: MemberID { configuration.slot(of: configuration.members[2]).initialID }

  func count(_ output: String) -> Int { done.count { $0 == output } }

  func hello(from peer: MemberID, incarnation: UInt64 = 7) -> Hello {
    Hello(
      clusterID: configuration.clusterID, from: peer, to: membership.myself, membershipState: .bootstrapping,
      incarnation: incarnation, process: 1, purpose: .consensus)
  }

  /// The peer accepts the member's handshake.
  mutating func open(to peer: MemberID) {
    guard let at = seen.links.firstIndex(where: { $0.slot.holds(peer) }) else { return }
    (seen.links[at].peer, seen.links[at].wasTried, seen.links[at].speaksVersion4) = (peer, true, true)
    run { $0.linkOpened($1.links[at], to: peer, $1) }
  }

  mutating func announce(from peer: MemberID) {
    run { membership, _ in
      membership.received(Announcement(level: .v2, slot: peer, peerURLs: [], tableIndex: 0), from: peer)
    }
  }

  mutating func refuse(_ refusal: Welcome) {
    let link = LinkState(slot: MemberSlot(initialID: b), wasRedirected: true)
    run { $0.refused(refusal, over: link, $1) }
  }

  /// Makes a call, and carries out all that follows from it.
  @discardableResult
  mutating func run<Value>(_ call: (inout ClusterMembership, MembershipObservation) -> Value) -> Value {
    let value = call(&membership, seen)
    while membership.hasOutputs || membership.isStale {
      if !membership.hasOutputs { membership.advance(seen) }
      for output in membership.takeOutputs() { perform(output) }
    }
    return value
  }

  private mutating func perform(_ output: ClusterMembership.Output) {
    done.append(Mirror(reflecting: output).children.first?.label ?? "\(output)")
    switch output {
    case .link(let plans, _):
      seen.links = plans.map { seen.link(toSlotOf: $0.slot.initialID) ?? LinkState(slot: $0.slot) }
    case .reset: (seen.raft, seen.appliedMembership) = (nil, .none)
    case .startRaft(let configuration, let restored):
      seen.raft = Raft(configuration: configuration, restoring: restored, at: seen.now)
    case .log(let line): log.append("\(line.message) \(line.metadata ?? [:])")
    default: break
    }
  }
}

extension ClusterConfiguration {
  func table(at index: LogIndex, _ changes: [MemberTableChange] = []) -> TableCopy {
    let records = members.map {
      MemberRecord(
        id: memberID(of: $0), name: $0.name, peerURLs: [$0.peerURL], clientURLs: [], isInitial: true)
    }
    var table = MemberTable()
    for change in [.bootstrap(records)] + changes { try? table.apply(change) }
    return TableCopy(clusterID: clusterID, index: index, table: table)
  }
}
