import Keyspace
import MemberTable
import Raft
import Reconfiguration
import StoreConfiguration
import Testing

@testable import Member

@Suite struct MemberViewTests {
  private func view(_ cluster: MemberFixture, cached: TableCopy? = nil, system: SystemState = SystemState())
    -> MemberView
  {
    MemberView(
      configuration: cluster.configuration, own: cluster.options.member,
      identity: cluster.savedIdentity, system: system, appliedIndex: 4, cached: cached,
      hasDowngradeMarker: false)
  }

  @Test func `only a newer table of the same cluster replaces the applied one`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      var foreign = try cluster.table(at: 9)
      foreign.clusterID = 1

      for (copy, isTaken) in [
        (try cluster.table(at: 5), true), (try cluster.table(at: 4), false), (foreign, false),
      ] {
        var told = view(cluster)
        told.learn(copy)
        told.learn(TableCopy(clusterID: cluster.configuration.clusterID, index: 20))

        for view in [told, view(cluster, cached: copy)] {
          #expect(
            (view.known == copy) == isTaken && view.index == (isTaken ? 5 : 4)
              && view.level == (isTaken ? .v2 : .v1))
          #expect(view.downgradeIndex == nil && !view.hasRunPreviousRelease)
        }
      }
    }
  }

  @Test func `a peer's table counts until its index is applied`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      var view = view(cluster, cached: try cluster.table(at: 7))

      let steps = [(5, nil), (6, SystemState()), (7, nil), (8, nil), (9, SystemState())].map {
        index, system in
        (hasChanged: view.applied(index, system: system), hasTable: !view.known.table.isEmpty)
      }

      #expect(steps.map(\.hasChanged) == [false, true, true, false, true] && view.known.index == 7)
      #expect(steps.map(\.hasTable) == [true, true, false, false, false])
    }
  }

  @Test func `a downgrade keeps its index until it ends, even if the next begins in the same batch`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      var (view, system) = (view(cluster), SystemState())

      let indexes = zip(5..., [true, nil, true, false]).map { (index: LogIndex, isDowngrading: Bool?) in
        system.isDowngrading = isDowngrading == true
        _ = view.applied(index, system: isDowngrading == nil ? nil : system)
        return view.downgradeIndex
      }

      #expect(indexes == [5, 5, 7, nil])
      system.isDowngrading = true
      #expect(self.view(cluster, system: system).downgradeIndex == 4)
    }
  }

  @Test func `the first table lists the membership, and only if the configuration knows all of it`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()

      let changes = [[cluster.id], [cluster.id, MemberID(1)]].map {
        Housekeeping.bootstrap(
          cluster.member.loop.membership.view.directory, Membership(voters: $0), cluster.savedIdentity)
      }

      var own = cluster.records[0]
      own.incarnation = cluster.options.seed
      #expect(changes == [.bootstrap([own]), nil])
    }
  }

  @Test func `the same housekeeping is proposed once in an interval`() {
    var housekeeping = Housekeeping()
    let interval = Housekeeping.retryInterval / 1_000_000

    let proposed = [("a", 0), ("b", 1), ("a", interval - 1), ("a", interval), ("b", interval)].map {
      (key, milliseconds: UInt64) in
      housekeeping.mayPropose(.put(key), at: MonotonicTime(nanoseconds: milliseconds * 1_000_000))
    }

    #expect(proposed == [true, true, false, true, false])
  }

  @Test func `the list of a restore stands in for etcd's flags, but an outdated table does not`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.start()

      let views = try [0, 3].map {
        view(cluster, cached: try cluster.table(at: $0, .remove(id: cluster.c.id.rawValue)))
      }

      #expect(views.map(\.directory.records.count) == [2, 3])
    }
  }

  @Test func `a directory that moves to another slot keeps the table only within its cluster`() throws {
    try MemberFixture.with { cluster in
      try cluster.start()
      let table = try cluster.table(at: 5)
      var (view, identity) = (view(cluster, cached: table), cluster.savedIdentity)

      let known = [table.clusterID, 1].map {
        identity.move(to: MemberSlot(initialID: MemberID(9)), cluster: $0, claims: true, addedName: "a")
        view.moved(identity)
        return view.known
      }

      #expect(known == [table, TableCopy(clusterID: 1)] && view.directory.name(of: MemberID(9)) == "a")
    }
  }
}
