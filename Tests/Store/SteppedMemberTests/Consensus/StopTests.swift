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
      if place == "late" { cluster.member.loop.stop() }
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

      cluster.member.loop.stop()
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

      cluster.member.loop.stop()
      cluster.run(70_000)

      #expect(
        !cluster.platform.sockets.connect().isActive
          && !cluster.platform.sockets.connections.contains { $0.isActive })
      #expect(
        cluster.platform.snapshots.isStopped && cluster.platform.stopped == ["snapshot"]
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
}
