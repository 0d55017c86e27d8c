import Keyspace
import MemberHealth
import MemberTable
import Metrics
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct DelayTests {
  private static let fast = PeerFrame.report(DelayReport(sustained: 0, longest: 0).encoded)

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

      let reports = cluster.b.link.frames.reports.compactMap { try? DelayReport(decoding: $0) }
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

      let reports = cluster.b.link.frames.reports.compactMap { try? DelayReport(decoding: $0) }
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

      let reports = cluster.b.link.frames.reports.compactMap { try? DelayReport(decoding: $0) }
      #expect((cluster.member.loop.electionTimeout > 200_000_000) == isAdaptive)
      #expect(reports.last?.longest == (isAdaptive ? 200_000_000 : nil))
      #expect(cluster.member.peerTraffic?[cluster.b.id].roundTrips.cumulativeCounts.last == 10)
    }
  }

  @Test(arguments: ["time", "read", "office", "retry", "level"])
  func `a test's delay holds a follower's entries back until something needs them`(need: String) throws {
    try MemberFixture.with { cluster in
      cluster.platform.applyDelay = .milliseconds(305)
      try cluster.follow(atLevel: .v1)
      if need == "retry" { cluster.propose(.put("lost")) }
      cluster.b.append(.put("k"))
      cluster.run(304)
      #expect(cluster.member.keyspace.position.revision == 1)

      switch need {
      case "time": cluster.run(1)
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
}
