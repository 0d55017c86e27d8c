import Keyspace
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct TimerTests {
  @Test func `a turn without news sets no further timers`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.change(.remove(id: cluster.c.id.rawValue))
      let loop = cluster.member.loop
      func timers() -> [EventLoopFuture<Void>] {
        [loop.timer, loop.sweeper, loop.reconfiguration.planTimer].compactMap { $0?.futureResult }
      }
      let before = timers()

      cluster.b.send(.announce(cluster.b.announcement))

      #expect(before.count == 3 && timers() == before)
    }
  }

  @Test func `an earlier deadline replaces the timer`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let cancellations = Recorder<any Error>()
      cluster.member.loop.timer?.futureResult.whenFailure(cancellations.add)

      for peer in cluster.peers { peer.role = .follower }
      cluster.b.send(cluster.b.frame(.timeoutNow))

      #expect(cancellations.values.count == 1)
    }
  }

  @Test func `one sweep collects the applier's result, and is the last`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.run(20)
      cluster.platform.held = ["apply"]
      cluster.b.append(.put("k"))
      cluster.run(19)
      cluster.platform.held = []

      cluster.run(1)

      #expect(cluster.member.loop.appliedIndex == 4 && cluster.member.loop.sweeper == nil)
    }
  }
}
