import Glibc
import Keyspace
import MemberTable
import NIOCore
import Raft
import StoreAuthorization
import StoreConfiguration
import Testing

@testable import Member

@Suite struct LevelTests {
  @Test func `a leader raises the level when the last member has been upgraded`() throws {
    try MemberFixture.with { cluster in
      cluster.c.isOld = true
      try cluster.lead()
      let alarm = cluster.propose(.noSpaceAlarm, timeout: .seconds(5))
      cluster.run(1500)
      #expect(cluster.b.commands == [] && cluster.member.status.members.map(\.level) == [.v2, .v2, .v1])
      #expect(cluster.c.link.frames.count == cluster.c.link.frames.messages.count)

      cluster.c.disconnect()
      cluster.c.isOld = false
      cluster.c.connect()

      #expect(
        cluster.b.commands.first == .setLevel(.v2) && cluster.b.commands.count == 3 && alarm.state() == .done)
      let table = cluster.member.keyspace.system.members
      #expect(
        [cluster.id, cluster.b.id].map { table.member(holding: $0.rawValue)?.incarnation } == [
          cluster.options.seed, 7,
        ])
      #expect(
        TableCopy.read(in: cluster.folder)?.table == table && cluster.log.count("feature level changed") == 1)
    }
  }

  @Test(arguments: [false, true])
  func `a request waits a while for the level`(hasLeader: Bool) throws {
    try MemberFixture.with { cluster in
      if hasLeader { try cluster.follow(atLevel: .v1) } else { try cluster.join() }

      let (alarm, hasty) = (
        cluster.propose(.noSpaceAlarm, timeout: .seconds(5)), cluster.propose(.setLevel(.v1))
      )
      cluster.member.loop.proposeAsSystem(.noSpaceAlarm)
      cluster.run(for: RequestContext.levelTimeout - .milliseconds(1))
      #expect(alarm.state() == .waiting && hasty.state() != .waiting)
      cluster.sweep()

      #expect(alarm.state() == .failed(hasLeader ? .keyspace(.levelTooLow) : .noLeader))
      #expect(cluster.b.link.frames.forwards == [])
    }
  }

  @Test func `a member that is down holds the level until it is removed`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      cluster.c.disconnect()
      try cluster.lead()
      cluster.run(60_000)
      #expect(
        cluster.log.count("keeps the old formats") == 1
          && cluster.log.count("keeps the old formats", "peer=c") == 1)
      let (addition, wrong) = (
        cluster.change(.add(peerURLs: ["http://d:2380"], isLearner: true)),
        cluster.change(.remove(id: cluster.b.id.rawValue))
      )
      cluster.sweep(after: RequestContext.levelTimeout)
      #expect([addition.state(), wrong.state()].allSatisfy { $0 == .failed(.keyspace(.levelTooLow)) })

      let removal = cluster.change(.remove(id: cluster.c.id.rawValue))
      cluster.run(1200)

      #expect(removal.value()?.members.map(\.name) == ["a", "b"])
    }
  }

  @Test func `under etcd's flags a member that is down does not hold the level`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.isOnlyInitial = true
      try cluster.join()
      cluster.c.disconnect()

      try cluster.lead()

      #expect(cluster.member.keyspace.system.members.members.count == 3)
    }
  }

  @Test(arguments: [false, true])
  func `no command of the new format follows a downgrade in the log`(isSameTurn: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.platform.held = ["apply"]

      cluster.propose(.setLevel(.v1), runs: !isSameTurn)
      let (alarm, put) = (cluster.propose(.noSpaceAlarm), cluster.propose(.put("k")))
      cluster.b.send(.forward(term: 1, id: 1, payload: Command.noSpaceAlarm.payload))
      cluster.platform.held = []
      cluster.b.send(.forward(term: 1, id: 2, payload: Command.setLevel(.v1).payload))
      cluster.run(2000)

      #expect(cluster.c.commands.suffix(2) == [.setLevel(.v1), .put("k")])
      #expect(alarm.state() == .failed(.keyspace(.levelTooLow)) && put.state() == .done)
    }
  }

  @Test(arguments: [false, true])
  func `a new leader heeds its predecessor's downgrade before it has applied that`(isDowngrade: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.platform.held = ["apply"]
      cluster.b.append(isDowngrade ? .setLevel(.v1) : .put("k"))
      try cluster.lead()

      let alarm = cluster.propose(.noSpaceAlarm)
      cluster.platform.held = []

      #expect(cluster.b.commands.contains(.noSpaceAlarm) == !isDowngrade)
      #expect(alarm.state() == (isDowngrade ? .failed(.keyspace(.levelTooLow)) : .done))
    }
  }

  @Test func `a downgrade that fails holds up nothing`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.noSpaceAlarm)

      cluster.propose(.setLevel(.v1))

      #expect(cluster.propose(.auth(.addRole("app"))).state() == .done)
    }
  }

  @Test func `a downgrade is complete only with its own checkpoint, which cuts the log`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let checkpointer = try #require(cluster.platform.checkpointer)
      checkpointer.requests = 0

      cluster.b.append(.setLevel(.v1))
      #expect(cluster.member.keyspace.store.storageLevel == .v2 && checkpointer.requests == 1)
      try cluster.checkpoint()

      #expect(
        cluster.member.keyspace.store.storageLevel == .v1 && cluster.firstIndex == 5)
      #expect(cluster.exists("snapshots/downgrade") && !cluster.exists("members"))
      let alarm = cluster.propose(.noSpaceAlarm)
      cluster.run(20)
      #expect(alarm.state() == .failed(.keyspace(.levelTooLow)))
    }
  }

  @Test func `the marker exists before a downgrade, so that no crash can come between them`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      #expect(cluster.exists("snapshots/downgrade"))

      for level in [FeatureLevel.v1, .v2] {
        unlink(cluster.folder + "/snapshots/downgrade")
        cluster.b.append(.setLevel(level))

        #expect(cluster.exists("snapshots/downgrade"))
      }
    }
  }

  @Test(arguments: [false, true])
  func `a member announces that the previous release has run`(hasRun: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.setLevel(.v1))
      try cluster.checkpoint()
      cluster.kill()

      if hasRun { unlink(cluster.folder + "/snapshots/downgrade") }
      try cluster.join()
      #expect(cluster.b.link.frames.announcements.last?.hasRunPreviousRelease == hasRun)
      try cluster.lead()

      #expect(
        cluster.member.keyspace.system.level == (hasRun ? .v2 : .v1)
          && !cluster.member.loop.membership.view.hasRunPreviousRelease)
    }
  }

  @Test func `a member that misses the end of a downgrade does not count its past for the next`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.setLevel(.v1))
      try cluster.checkpoint()
      cluster.kill()
      unlink(cluster.folder + "/snapshots/downgrade")
      try cluster.join()
      cluster.b.lead(term: 1)
      let before = try #require(cluster.b.link.frames.announcements.last)

      cluster.b.append(.setLevel(.v2), commits: false)
      cluster.b.append(.setLevel(.v1))

      #expect(before.hasRunPreviousRelease && before.tableIndex == 4)
      #expect(
        cluster.b.link.frames.announcements.last?.hasRunPreviousRelease == false
          && cluster.exists("snapshots/downgrade"))
      #expect(cluster.member.loop.membership.view.downgradeIndex == 6)
    }
  }

  @Test func `a leader ends a downgrade only for a member that has applied it`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.setLevel(.v1))
      var announcement = cluster.c.announcement
      announcement.hasRunPreviousRelease = true
      let downgrade = cluster.c.last.index

      let levels = [downgrade - 1, downgrade].map { index in
        announcement.tableIndex = index
        cluster.c.send(.announce(announcement))
        cluster.run(2000)
        return cluster.member.keyspace.system.level
      }

      #expect(levels == [.v1, .v2])
    }
  }

  @Test func `a header is read from the front of a command`() {
    let revocation = Command.leaseRevoke(id: 7)
    let commands: [Command] = [
      revocation, .asUser(.user("app", revision: 1), revocation),
      .put(PutRequest(key: [1], value: revocation.bytes)),
      .setLevel(.v1), .setLevel(.v2), .asUser(.system, .setLevel(.v2)),
    ]

    let headers = commands.map { CommandHeader([0] + $0.bytes, from: 1) }

    #expect(headers.map(\.revokedLease) == [7, 7, nil, nil, nil, nil])
    #expect(headers.map(\.newLevel) == [nil, nil, nil, .v1, .v2, .v2])
    #expect(headers.map(\.needsLevel2) == [false, true, false, true, false, true])
  }

  @Test(arguments: [false, true])
  func `a connected member of the previous release holds the level, even against its removal`(usesFlags: Bool)
    throws
  {
    try MemberFixture.with { cluster in
      (cluster.configuration.isOnlyInitial, cluster.c.isOld) = (usesFlags, true)
      try cluster.lead()

      let removal = cluster.change(.remove(id: cluster.c.id.rawValue))
      cluster.sweep(after: RequestContext.levelTimeout)

      #expect(cluster.b.commands == [] && removal.state() == .failed(.keyspace(.levelTooLow)))
    }
  }

  @Test(arguments: ["apply", "announcement", "link"])
  func `the level rises as soon as its last condition is met, and only once`(last: String) throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      switch last {
      case "apply": cluster.platform.held = ["apply"]
      case "announcement": cluster.c.connect(announces: false)
      default:
        cluster.platform.sockets.servers["c"] = nil
        cluster.c.link.close()
      }
      try cluster.lead()
      #expect(cluster.b.commands == [])

      switch last {
      case "apply": cluster.platform.held = []
      case "announcement": cluster.c.send(.announce(cluster.c.announcement))
      default:
        cluster.c.listen()
        cluster.member.loop.peers.link(toSlotOf: cluster.c.id)?.dial()
        cluster.run()
      }
      let commands = cluster.c.commands
      cluster.run(2000)

      #expect(commands.first == .setLevel(.v2) && commands.count == 2 && cluster.c.commands == commands)
    }
  }

  @Test func `a member that is limited to the first level offers and proposes nothing newer`() throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { $0.maxLevel = .v1 }
      try cluster.join()
      let hello = cluster.b.link.frames.hello

      try cluster.lead()

      #expect(hello?.offersVersion4 == false && cluster.b.commands == [])
    }
  }

  @Test(arguments: ["follower", "raised", "downgraded"])
  func `only a leader that would raise the level warns of a member that is down`(situation: String) throws {
    try MemberFixture.with { cluster in
      if situation == "follower" { try cluster.follow(atLevel: .v1) } else { try cluster.lead() }
      if situation == "downgraded" { cluster.propose(.setLevel(.v1)) }
      cluster.c.disconnect()

      cluster.run(60_000)

      #expect(cluster.log.count("keeps the old formats") == 0)
    }
  }

  @Test func `a refused command of the old format is retried after a downgrade`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.setLevel(.v1))
      cluster.propose(.put("k"))

      cluster.b.send(
        .forwardRefused(id: try #require(cluster.b.link.take().forwards.first).id, isOverload: false))
      cluster.sweep()

      #expect(cluster.b.link.frames.forwards.map(\.command) == [.put("k")])
    }
  }

  @Test func `the gate is closed from a downgrade until its index or an entry of a later term is applied`() {
    var gate = LevelGate()
    func admits(_ command: Command = .noSpaceAlarm, in term: Term, applied: (LogIndex, Term)) -> Bool {
      gate.admits(CommandHeader(command.bytes, from: 0), in: term) {
        (LogPosition(index: applied.0, term: applied.1), .v2)
      }
    }

    let before = [Command.noSpaceAlarm, .setLevel(.v1), .noSpaceAlarm].map {
      admits($0, in: 1, applied: (3, 1))
    }
    gate.appended(through: 6)
    gate.appended(through: 7)
    let after = [
      admits(in: 1, applied: (5, 1)), admits(in: 1, applied: (6, 1)), admits(in: 3, applied: (4, 2)),
      admits(in: 3, applied: (5, 3)),
    ]

    #expect(before == [true, true, false] && after == [false, true, false, true])
  }
}
