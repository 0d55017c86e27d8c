import Keyspace
import MemberHealth
import MemberTable
import NIOCore
import NIOEmbedded
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct StopTests {
  @Test(arguments: ["inbox", "waiting", "forwarded", "leader", "late"])
  func `every request fails when the member stops, wherever it is`(place: String) throws {
    try MemberFixture.with { cluster in
      cluster.c.isOld = true
      switch place {
      case "forwarded": try cluster.follow(atLevel: .v1)
      case "leader": try cluster.lead()
      default: try cluster.join()
      }
      for peer in cluster.peers { peer.role = .silent }
      if place == "late" { cluster.member.stopLoop() }
      let runs = place != "inbox"
      var states = [
        cluster.propose(.put("k"), runs: runs).state, cluster.propose(.noSpaceAlarm, runs: runs).state,
        cluster.read(runs: runs).state,
        cluster.renew(7, runs: runs).state, cluster.change(.promote(id: 1), runs: runs).state,
      ]
      if !["waiting", "forwarded"].contains(place) {
        states.append(cluster.transfer(to: cluster.b.id, runs: runs).state)
      }
      let failures = Recorder<any Error>()
      cluster.member.diagnostics(on: cluster.platform.loop).whenFailure(failures.add)

      cluster.member.stopLoop()
      cluster.run()

      #expect(states.map { $0() } == states.map { _ in .failed(.stopping) })
      #expect(failures.values.map { $0 as? RequestError } == [.stopping])
    }
  }

  @Test func `a stopped member closes everything, and its timers hold it no longer`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.c.disconnect()
      cluster.platform.sockets.servers["c"] = { _ in }
      cluster.run(5)
      cluster.platform.sockets.dialed = []
      let lines = cluster.log.values

      cluster.member.stopLoop()
      cluster.run(70_000)

      #expect(
        !cluster.platform.sockets.connect().isActive
          && !cluster.platform.sockets.connections.contains { $0.isActive })
      #expect(
        cluster.platform.stopped == ["snapshot"]
          && !cluster.member.mayVote)
      #expect(cluster.platform.sockets.dialed == [] && cluster.log.values == lines)
    }
  }

  @Test func `a command that cannot be decoded ends the applier, and marks no data as corrupt`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      cluster.b.append(.command, [2] + Array(repeating: 0, count: 16) + Command.put("k").bytes)
      cluster.b.append(.put("k"))
      cluster.member.loop.fence(Divergence(description: "a second error"))

      #expect(cluster.fatal.take().count == 1 && cluster.member.keyspace.position.appliedIndex == 3)
      #expect(!cluster.exists("damage") && !cluster.exists("suspect"))
    }
  }

  @Test(arguments: [Repair.automatic, .manual], ["file", "hash", "log"])
  func `corruption in use leaves a marker for the next start`(repair: Repair, kind: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.repair = repair
      try cluster.follow()

      switch kind {
      case "file": cluster.platform.checkpointer?.checkpointing.sinks.failed(StoreError.corrupt("page"))
      case "hash": cluster.member.loop.fence(Divergence(description: "hash"))
      default: cluster.b.send(cluster.b.frame(.heartbeat(Heartbeat(commit: 9, sent: 9, round: 0))))
      }

      let isCertain = repair == .automatic || kind != "file"
      #expect(
        cluster.fatal.take().map {
          repair == .automatic ? $0 is CorruptionInUse : $0 is CorruptionAwaitingRepair
        } == [true])
      #expect([cluster.exists("damage"), cluster.exists("suspect")] == [isCertain, !isCertain])
    }
  }

  @Test(arguments: [false, true])
  func `a member that ends cancels its timers, and keeps no request`(crashes: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.c.isOld = true
      try cluster.lead()
      cluster.platform.held = ["apply"]
      let (member, client) = (cluster.member, cluster.platform.loop)
      var replies = Recorder<Void>()
      member.propose(.put("pending"), timeout: .seconds(1), on: client) { [replies] _ in replies.add(()) }
      for _ in 0..<3 {
        cluster.run()
        member.confirmRead(timeout: .seconds(1), on: client) { [replies] _ in replies.add(()) }
        cluster.run()
        for peer in cluster.peers { peer.role = .silent }
      }
      member.transferLeadership(to: cluster.b.id, timeout: .seconds(1), on: client) { [replies] _ in
        replies.add(())
      }
      for command in [Command.put("waiting"), .noSpaceAlarm] {
        member.propose(command, timeout: .seconds(1), on: client) { [replies] _ in replies.add(()) }
      }
      cluster.run()

      if crashes { member.abandon() } else { member.stopLoop() }
      cluster.run()

      let isReleased = isKnownUniquelyReferenced(&replies)
      #expect(isReleased && replies.values.count == (crashes ? 0 : 7))
      #expect(LoopTimers.Name.allCases.compactMap(member.loop.timers.due) == [])
    }
  }

  @Test func `a crashed member falls silent, and can be freed`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      var replies = Recorder<Void>()
      cluster.member.renewLease(7, timeout: .seconds(1), on: cluster.platform.loop) { [replies] _ in
        replies.add(())
      }
      cluster.c.disconnect()
      (cluster.platform.sockets.dialed, cluster.b.link.frames) = ([], [])

      cluster.member.abandon()
      cluster.run(2000)

      let isReleased = isKnownUniquelyReferenced(&replies)
      #expect(cluster.platform.sockets.dialed == [] && cluster.b.link.frames == [] && cluster.b.link.isActive)
      #expect(isReleased && cluster.member.loop.streams.receiver == nil)
    }
  }

  @Test func `a member that stops after its removal reports no error`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.members(.remove(id: cluster.id.rawValue)))
      cluster.b.append(.members(.forget(id: cluster.id.rawValue)))

      cluster.member.stopLoop()
      cluster.run(500)

      #expect(cluster.fatal.values.isEmpty)
    }
  }

  @Test func `a member ends if a leader with a quorum lacks an entry that it has committed`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.c.log = [Entry(index: 3, term: 2, kind: .empty, payload: [])]

      cluster.c.lead(term: 2)
      cluster.c.append()
      cluster.run(500)

      #expect(cluster.fatal.take().map { ($0 as? CorruptionInUse)?.cause is Divergence } == [true])
    }
  }
}
