import Keyspace
import MemberTable
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct IdentityStateTests {
  private func founder(_ cluster: MemberFixture, maxLevel: FeatureLevel = .latest) throws -> IdentityState {
    let configuration = cluster.configuration
    let data = try DataIdentity.create(
      directory: cluster.folder, clusterID: configuration.clusterID, memberID: configuration.initialVoters[0],
      incarnation: 1)
    return IdentityState(
      data, published: OwnID(data.memberID, cluster: data.clusterID), configuration: configuration,
      maxLevel: maxLevel)
  }

  @Test(arguments: [false, true])
  func `only a founder is a member before the log says so, and part of its own lineage`(isFounder: Bool)
    throws
  {
    try MemberFixture.with { cluster in
      var state = try founder(cluster)
      if !isFounder { try state.change(to: .ownID, term: 0) }
      let id = state.data.memberID
      let lineage = Lineage(
        founders: isFounder ? cluster.configuration.initialVoters : [], hasEntries: true,
        table: MemberTable(),
        met: isFounder ? [id: 1] : [:], isRestored: false)
      #expect(state.lineage(under: MemberTable(), hasEntries: true) == lineage)
      #expect(state.membershipState(under: (.none, 5)) == (isFounder ? .bootstrapping : .joining))

      try state.admitByTable()

      #expect(state.membershipState(under: (.none, 5)) == (isFounder ? .member(since: 0) : .joining))
      #expect(state.membershipState(under: (Membership(voters: [id]), 5)) == .member(since: 5))
    }
  }

  @Test(arguments: [false, true], [false, true])
  func `a cluster of another name is joined only as an existing one under etcd's flags`(
    usesFlags: Bool, exists: Bool
  ) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = usesFlags
      if exists { cluster.configuration.members[0].initialClusterState = .existing }
      let (state, id) = (try founder(cluster), cluster.configuration.clusterID)

      let joins = [id, id ^ 1, ~id].map { state.mayJoin(cluster: $0, as: cluster.options.member) }

      #expect(joins == [false, true, usesFlags && exists])
    }
  }

  @Test(arguments: [false, true], [FeatureLevel.v1, .v2])
  func `lineages matter only at level 2, under etcd's flags or after a recovery`(
    usesFlags: Bool, level: FeatureLevel
  ) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = usesFlags
      var (new, recovered) = try (founder(cluster, maxLevel: level), founder(cluster, maxLevel: level))
      let contacts = cluster.peers.map {
        IdentityState.Contact(id: $0.id, slot: MemberSlot(initialID: $0.id), awaitsAnnouncement: true)
      }

      let waits = try new.admitIfAllowed(contacts: contacts, lineage: nil) != .admitted
      try recovered.change(to: .recoveredCluster(1), term: 0)

      #expect(waits == (usesFlags && level == .v2))
      #expect(recovered.mayStartIncomplete == (level == .v2))
    }
  }

  @Test func `what peers have said is forgotten with the ID`() throws {
    try MemberFixture.with { cluster in
      var state = try founder(cluster)
      let lineage = state.lineage(under: MemberTable(), hasEntries: true)
      for peer in cluster.peers { state.lineages[peer.id] = lineage }
      var news = [7, 7, 8].map { state.admission.noteRefusal(of: cluster.b.id, incarnation: $0) }
      #expect(state.lineages.contradicting(initialVoters: []) == min(cluster.b.id, cluster.c.id))

      try state.change(to: .ownID, term: 0)

      news.append(state.admission.noteRefusal(of: cluster.b.id, incarnation: 8))
      #expect(news == [true, false, true, true] && !state.lineages.hasHistory)
    }
  }
}
