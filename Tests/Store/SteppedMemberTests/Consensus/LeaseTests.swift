import Keyspace
import MemberTable
import MetricTypes
import NIOCore
import Raft
import StoreAuthorization
import StoreConfiguration
import Testing

@testable import Member

@Suite struct LeaseTests {
  @Test(arguments: [false, true])
  func `a leader revokes a lease at the very end of its TTL since the last renewal`(isForwarded: Bool) throws
  {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 2))
      cluster.run(533)

      if isForwarded {
        cluster.b.send(.leaseQuery(id: 1, lease: 7, renews: true))
        #expect(cluster.b.link.frames.last == .leaseResponse(id: 1, .time(remaining: 2, granted: 2)))
      } else {
        #expect(cluster.renew(7).value() == 2)
      }
      cluster.run(900)
      #expect(cluster.timeToLive(7).value() == LeaseTime(remaining: 1, granted: 2))
      cluster.run(1099)
      #expect(cluster.b.commands.last == .leaseGrant(id: 7, ttl: 2))
      cluster.run(1)

      #expect(
        cluster.b.commands.last == .leaseRevoke(id: 7)
          && cluster.renew(7).state() == .failed(.keyspace(.leaseNotFound)))
      let registry = MetricsRegistry()
      cluster.member.metrics.register(in: registry)
      for name in ["granted_total", "revoked_total", "renewed_total", "expired_total", "ttl_total_count"] {
        #expect(registry.text().contains("lease_\(name) 1\n"))
      }
    }
  }

  @Test func `a lease does not expire while its renewal waits for a quorum`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 2))
      cluster.run(1900)

      for peer in cluster.peers { peer.role = .silent }
      let renewal = cluster.renew(7)
      cluster.run(200)
      #expect(renewal.state() == .waiting)
      for peer in cluster.peers { peer.role = .follower }
      cluster.run(200)

      #expect(renewal.value() == 2)
    }
  }

  @Test(arguments: [false, true])
  func `an expired lease is reported as gone only once its revocation is applied`(isApplied: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 2))
      cluster.run(1990)
      cluster.c.disconnect()
      cluster.platform.held = ["log-writer"]
      cluster.run(20)

      let renewal = cluster.renew(7)
      cluster.run(100)
      #expect(cluster.timeToLive(7).value() == LeaseTime(remaining: 0, granted: 2))
      #expect(cluster.b.commands.last == .leaseRevoke(id: 7) && renewal.state() == .waiting)
      if isApplied { cluster.platform.held = [] }
      cluster.run(isApplied ? 100 : 540)

      #expect(renewal.state() == .failed(isApplied ? .keyspace(.leaseNotFound) : .timedOut))
    }
  }

  @Test func `a leader without a quorum promises nothing`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 2))
      for peer in cluster.peers { peer.role = .silent }

      let renewal = cluster.renew(7)
      cluster.run(640)

      #expect(renewal.state() == .failed(.timedOut))
    }
  }

  @Test(arguments: [false, true])
  func `a renewal waits until its checkpoint is cleared in the log`(commits: Bool) throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { $0.tuning.leases.checkpointSeconds = 1 }
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 9))
      cluster.run(1000)
      #expect(cluster.b.commands.last == .leaseCheckpoint([LeaseRemaining(id: 7, seconds: 8)]))

      cluster.platform.held = commits ? [] : ["apply"]
      let renewal = cluster.renew(7)
      cluster.run(640)

      #expect(cluster.b.commands.last == .leaseCheckpoint([LeaseRemaining(id: 7, seconds: 0)]))
      #expect(renewal.state() == (commits ? .done : .failed(.timedOut)))
    }
  }

  @Test func `no lease expires while the applier is stalled`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 2))
      cluster.platform.held = ["apply"]
      cluster.propose(.put("k"))

      cluster.run(2500)
      #expect(cluster.b.commands.last == .put("k"))
      cluster.platform.held = []
      cluster.sweep()

      #expect(cluster.b.commands.last == .leaseRevoke(id: 7))
    }
  }

  @Test func `an expiry spares a lease that is granted again under the same ID`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 2))
      cluster.run(1900)
      cluster.platform.held = ["apply"]
      cluster.propose(.leaseRevoke(id: 7))
      cluster.propose(.leaseGrant(id: 7, ttl: 60))

      cluster.run(200)
      cluster.b.send(.forward(term: 1, id: 3, payload: Command.leaseRevoke(id: 7).payload))
      cluster.platform.held = []

      #expect(
        cluster.timeToLive(7).value()?.granted == 60
          && cluster.b.link.frames.contains(.forwardRefused(id: 3, isOverload: false)))
    }
  }

  @Test func `a new leader gives each lease its TTL and an election timeout, and revokes it as the system`()
    throws
  {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.leaseGrant(id: 7, ttl: 2))
      let setup: [AuthCommand] = [
        .addUser(.root, password: Secret([1])), .addRole(.root), .grantRole(user: .root, role: .root),
        .enable,
      ]
      for command in setup { cluster.b.append(.auth(command)) }

      try cluster.lead()
      cluster.run(2960)
      #expect(cluster.b.commands.last == .auth(.enable))
      cluster.run(30)

      #expect(cluster.b.commands.last == .asUser(.system, .leaseRevoke(id: 7)))
    }
  }

  @Test func `a follower asks its leader, and again under the same ID if no response comes`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      let renewal = cluster.renew(7, timeout: .seconds(5))
      cluster.b.lead(term: 1)
      cluster.b.append()

      cluster.sweep()
      let first = cluster.b.link.take().leaseQueries
      cluster.run(for: LeaseQueries.responseTimeout)
      try #require(first.count == 1 && cluster.b.link.frames.leaseQueries == [])
      cluster.sweep()
      #expect(cluster.b.link.take().leaseQueries == first)
      for _ in 0..<2 { cluster.b.send(.leaseResponse(id: first[0], .time(remaining: 5, granted: 5))) }

      #expect(renewal.value() == 5)
    }
  }

  @Test func `a query that reaches a follower is refused, and asked anew`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let renewal = cluster.renew(7)
      let first = try #require(cluster.b.link.take().leaseQueries.first)

      cluster.c.send(.leaseQuery(id: 1, lease: 7, renews: true))
      #expect(cluster.c.link.frames == [.leaseResponse(id: 1, .notLeader)] && cluster.b.link.frames == [])
      cluster.b.send(.leaseResponse(id: first, .notLeader))
      cluster.sweep()
      cluster.b.send(.leaseResponse(id: try #require(cluster.b.link.take().leaseQueries.first), .notFound))

      #expect(renewal.state() == .failed(.keyspace(.leaseNotFound)))
    }
  }

  @Test(arguments: [false, true])
  func `a query without a response fails`(hasLeader: Bool) throws {
    try MemberFixture.with { cluster in
      if hasLeader { try cluster.follow() } else { try cluster.join() }

      let renewal = cluster.renew(7)
      cluster.run(599)
      #expect(renewal.state() == .waiting)
      cluster.run(hasLeader ? 500 : 1)

      #expect(renewal.state() == .failed(hasLeader ? .timedOut : .noLeader))
    }
  }

  @Test func `a member that becomes the leader serves the query that it had forwarded`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.leaseGrant(id: 7, ttl: 9))
      let renewal = cluster.renew(7, timeout: .seconds(5))

      for peer in cluster.peers { peer.role = .follower }
      cluster.b.send(cluster.b.frame(.timeoutNow))
      cluster.sweep(after: LeaseQueries.responseTimeout)

      #expect(renewal.value() == 9)
    }
  }

  @Test func `a deposed leader expires no lease`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      cluster.propose(.leaseGrant(id: 7, ttl: 2))

      cluster.b.lead(term: 2)
      cluster.run(2500)

      let registry = MetricsRegistry()
      cluster.member.metrics.register(in: registry)
      #expect(registry.text().contains("lease_expired_total 0\n"))
    }
  }

  @Test func `a follower asks less and less often while its leader refuses a renewal`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let renewal = cluster.renew(7)

      var attempts: [Int] = []
      for time in 0..<700 {
        for id in cluster.b.link.take().leaseQueries {
          attempts.append(time)
          cluster.b.send(.leaseResponse(id: id, .notLeader))
        }
        cluster.run(1)
      }

      let pauses: [Int] = zip(attempts, attempts.dropFirst()).map { $1 - $0 }
      for (refusals, pause) in pauses.enumerated() { #expect(pause >= 20 * refusals) }
      #expect(pauses.count >= 4 && renewal.state() == .failed(.timedOut))
    }
  }
}
