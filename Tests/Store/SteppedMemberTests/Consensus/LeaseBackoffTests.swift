import Keyspace
import Raft
import Testing

@testable import Member

@Suite struct LeaseBackoffTests {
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
