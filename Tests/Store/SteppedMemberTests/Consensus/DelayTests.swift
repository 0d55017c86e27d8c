import Keyspace
import MemberHealth
import MemberTable
import MetricTypes
import NIOCore
import NIOEmbedded
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct DelayTests {
  private static let fast = PeerFrame.report(.delays(DelayReport(sustained: 0, longest: 0)))

  private static func sustainedDelay(of cluster: MemberFixture) -> UInt64? {
    cluster.b.link.frames.delays.last?.sustained
  }

  /// Makes each write take 60 ms in one worker for two seconds, beside followers that report no delays.
  private static func slowDown(_ worker: String, of cluster: MemberFixture) {
    for _ in 0..<33 {
      cluster.platform.held = [worker]
      cluster.propose(.put("k"))
      cluster.run(worker == "apply" ? 90 : 60)
      cluster.platform.held = []
      for peer in cluster.peers { peer.send(fast) }
    }
  }

  @Test(arguments: [("log-writer", "disk"), ("apply", "applier")])
  func `a leader that is much slower than a follower hands over`(worker: String, cause: String) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      try cluster.lead()

      Self.slowDown(worker, of: cluster)

      #expect(cluster.log.count("check its \(cause)") == 1)
      #expect(cluster.peers.count { $0.link.frames.messages.contains(.timeoutNow) } == 1)
    }
  }

  @Test(arguments: [false, true])
  func `a slow leader stays if the others are no quorum, or timeouts are fixed`(isAdaptive: Bool) throws {
    try MemberFixture.with { cluster in
      if isAdaptive { cluster.configuration.timing = Timing() }
      try cluster.lead()
      if isAdaptive { cluster.c.disconnect() }

      Self.slowDown("log-writer", of: cluster)

      let reports = cluster.b.link.frames.delays
      #expect(
        cluster.log.count("much slower") == 0 && reports.last?.sustained == (isAdaptive ? 60_000_000 : nil))
    }
  }

  @Test(arguments: [false, true])
  func `an idle leader reports no delay, and halves its heartbeats unless they are fixed`(isAdaptive: Bool)
    throws
  {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      cluster.configuration.timing.isAdaptive = isAdaptive
      try cluster.lead()
      cluster.run(2000)

      cluster.b.link.frames = []
      cluster.run(1200)

      let reports = cluster.b.link.frames.delays
      #expect(cluster.b.link.frames.heartbeats == (isAdaptive ? 30 : 60))
      #expect(
        (isAdaptive ? 3...4 : 0...0).contains(reports.count)
          && reports.allSatisfy { $0.longest <= 20_000_000 })
    }
  }

  @Test(arguments: [false, true])
  func `long round trips raise the election timeout, unless it is fixed`(isAdaptive: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      cluster.configuration.timing.isAdaptive = isAdaptive
      cluster.b.respondsToPings = false
      try cluster.follow()

      for _ in 0..<10 {
        for peer in cluster.peers {
          peer.send(Self.fast)
          peer.send(.pong(cluster.now - 200_000_000))
          peer.send(.pong(cluster.now + 1))
        }
        cluster.run(300)
      }

      let reports = cluster.b.link.frames.delays
      #expect((cluster.member.status.electionTimeout > 200_000_000) == isAdaptive)
      #expect(reports.last?.longest == (isAdaptive ? 200_000_000 : nil))
      #expect(cluster.member.peerTraffic?[cluster.b.id].roundTrips.cumulativeCounts.last == 10)
    }
  }

  @Test(arguments: ["time", "read", "office", "retry", "level", "stop"])
  func `a test's delay holds a follower's entries back until something needs them`(need: String) throws {
    try MemberFixture.with { cluster in
      cluster.platform.applyDelay = .milliseconds(305)
      try cluster.follow(atLevel: .v1)
      if need == "retry" { cluster.propose(.put("lost")) }
      cluster.b.append(.put("k"))
      if need == "time" { cluster.b.lead(term: 2) }
      cluster.run(304)
      #expect(cluster.member.keyspace.position.revision == 1)

      switch need {
      case "time": cluster.run(1)
      case "stop":
        cluster.member.stopLoop()
        cluster.run()
      case "read": _ = cluster.read()
      case "level": cluster.propose(.noSpaceAlarm)
      case "retry": cluster.c.lead(term: 2, after: cluster.b)
      default:
        for peer in cluster.peers { peer.role = .follower }
        cluster.b.send(cluster.b.frame(.timeoutNow))
      }

      #expect(cluster.member.keyspace.position.revision == 2)
    }
  }

  @Test(arguments: [
    ("log-writer", false, false), ("apply", false, false), ("apply", false, true), ("apply", true, true),
  ])
  func `a stalled worker counts until it recovers, except for an applier that a test delays`(
    worker: String, leads: Bool, isDelayed: Bool
  ) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      cluster.platform.applyDelay = isDelayed ? .milliseconds(1) : nil
      if leads { try cluster.lead() } else { try cluster.follow() }

      let isSlow = [Set([worker]), []].map { held in
        cluster.platform.held = held
        for _ in 0..<5 {
          if leads { cluster.propose(.put("k")) } else { cluster.b.append(.put("k")) }
          cluster.run(400)
        }
        return Self.sustainedDelay(of: cluster).map { $0 >= 50_000_000 }
      }

      #expect(isSlow == [leads || !isDelayed, false])
    }
  }

  @Test func `a late timer raises the election timeout, and is reported`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      try cluster.lead()
      cluster.run(2000)
      let (loop, before) = (cluster.platform.loop, cluster.member.status.electionTimeout)

      // This task runs just before the timer of the heartbeat after the next one, and takes 60 ms.
      let due = try #require(cluster.member.loop.timers.due(.raft)) + .milliseconds(40)
      loop.assumeIsolated().scheduleTask(deadline: due) { loop.advanceTime(by: .milliseconds(60)) }
      cluster.run(200)
      #expect(before < 250_000_000 && cluster.member.status.electionTimeout > 250_000_000)
      for _ in 0..<10 {
        cluster.member.loop.timers.onFire?(.raft, 60_000_000)
        cluster.run(200)
      }

      #expect(Self.sustainedDelay(of: cluster) == 60_000_000)
    }
  }

  @Test(arguments: [false, true])
  func `short silences of the followers count, unless data is under way to them`(hasArrived: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      try cluster.lead()
      for peer in cluster.peers { peer.respondsToPings = hasArrived }
      cluster.propose(.put("k", bytes: 40_000))

      for _ in 0..<15 {
        for peer in cluster.peers { peer.role = .follower }
        cluster.run(60)
        for peer in cluster.peers { peer.role = .silent }
        cluster.run(80)
      }

      #expect(Self.sustainedDelay(of: cluster).map { $0 > 0 } == hasArrived)
    }
  }

  @Test(arguments: [false, true])
  func `a slow leader counts on no silent follower, and lets an operator's transfer go first`(isSilent: Bool)
    throws
  {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      try cluster.lead()
      if isSilent {
        cluster.c.role = .silent
        cluster.run(1000)
      } else {
        cluster.member.transferLeadership(to: cluster.b.id, timeout: .seconds(3), on: cluster.platform.loop) {
          _ in
        }
      }

      Self.slowDown("log-writer", of: cluster)

      #expect(cluster.log.count("much slower") == 0 && Self.sustainedDelay(of: cluster) == 60_000_000)
    }
  }

  @Test func `a slow follower is passed over as a successor, whatever its priority`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.timing = Timing()
      cluster.configuration.members[1].priority = 5
      try cluster.lead()
      cluster.b.send(.report(.delays(DelayReport(sustained: 90_000_000, longest: 90_000_000))))
      cluster.c.send(Self.fast)
      cluster.run(400)

      cluster.member.handOver(timeout: .milliseconds(500)) {}
      cluster.run(40)

      #expect(cluster.peers.map { $0.link.frames.messages.contains(.timeoutNow) } == [false, true])
    }
  }
}
