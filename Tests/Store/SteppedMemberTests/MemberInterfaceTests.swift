import Keyspace
import Logging
import NIOCore
import NIOEmbedded
import Raft
import Testing

@testable import Member

@Suite struct MemberInterfaceTests {
  @Test(arguments: [FeatureLevel.v1, .v2])
  func `commands that the level allows are forwarded at once and in order`(level: FeatureLevel) throws {
    try MemberFixture.with { cluster in
      try cluster.follow(atLevel: level)
      cluster.b.respondsToReads = false
      let commands = [Command.put("a"), level == .v2 ? .noSpaceAlarm : .put("b"), .put("c")]

      for command in commands { cluster.propose(command, runs: false) }
      cluster.run()

      #expect(cluster.b.link.frames.forwards.map(\.command) == commands)
    }
  }

  @Test(arguments: [false, true])
  func `a member that does not lead has nothing to hand over`(hasStopped: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      if hasStopped { cluster.member.stopLoop() }
      let completions = Recorder<Void>()

      cluster.member.handOver(timeout: .seconds(1)) { completions.add(()) }
      cluster.run()

      #expect(completions.values.count == 1)
    }
  }

  @Test func `an abandoned member is released, although its platform and a watch refer to it`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let checkpointer = cluster.platform.checkpointer
      _ = cluster.member.followChanges(on: cluster.platform.loop) { [member = cluster.member] _ in _ = member
      }
      let isReleased = { [weak applier = cluster.member.loop.parts.applier] in applier == nil }

      cluster.kill()

      withExtendedLifetime(checkpointer) { #expect(isReleased()) }
    }
  }

  @Test func `the simulator can read the terms of the log and the event of a message`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      var terms: [Term?] = []

      cluster.member.inspectLog { first, last, term in terms = (first...last).map(term) }

      #expect(terms == [1, 1, 1])
      #expect(MemberEvent(metadata: MemberEvent.dataQuarantined.metadata([:])) == .dataQuarantined)
    }
  }
}
