import Checkers
import Keyspace
import Member
import Raft
import Testing

@testable import StoreSimulator

@Suite struct `The rules of each step` {
  private func brokenRules(_ lie: (World, _ follower: SimulatedMember, Term) -> Void) throws -> [String] {
    try violations(members: 3) { world in
      let follower = try #require(world.members.first { $0 !== world.leader })
      lie(world, follower, try #require(follower.member?.status.raft.term))
    }.map(\.checker)
  }

  @Test func `reject messages that the sender's disk does not back`() throws {
    let broken = try brokenRules { world, follower, term in
      let messages = [
        Message(term: term, content: .appendResponse(.accepted(agreed: 1, durable: 1))),
        Message(term: term, content: .appendResponse(.accepted(agreed: 99, durable: 99))),
        Message(term: term + 1, content: .voteResponse(granted: true)),
        Message(term: term + 1, content: .timeoutNow),
      ]
      for message in messages { world.logRules.sent(message, to: MemberID(1), by: follower) }
    }

    #expect(broken == ["AcknowledgedIsDurable", "OneDurableVotePerTerm", "LeadershipIsDurable"])
  }

  @Test func `reject a second payload for a position`() throws {
    let broken = try brokenRules { world, follower, term in
      world.logRules.saw([Entry(index: 1, term: term, kind: .command, payload: [1])], at: follower)
    }

    #expect(broken == ["OnePayloadPerPosition"])
  }

  @Test func `reject a read that has the right data, but was served without asking anybody`() throws {
    let broken = try brokenRules { world, _, _ in
      var evidence = ResponseRules.Evidence(arrivalEvent: world.timeline.eventCount + 1)
      evidence.clockAtResponse = world.responses.clock(of: 0)
      world.run(seconds: 1)
      let response = History.Response(revision: 1, .range(History.RangeResult([], more: false, count: 0)))
      world.responses.check(.range(History.Range(.all)), response, evidence)
    }

    #expect(broken == ["ConfirmedByQuorum"])
  }

  @Test func `reject a checkpoint that takes back a renewal`() throws {
    let broken = try brokenRules { world, _, _ in
      let response = History.Response(revision: 1, .leaseKeepAlive(ttl: 305))
      world.leaseRules.responded(to: .leaseKeepAlive(id: 1), response, arrivedAt: world.now)
      world.leaseRules.applied(.leaseCheckpoint([LeaseRemaining(id: 1, seconds: 5)]), isLeadersOwn: true)
    }

    #expect(broken == ["LeaseKeepsItsTime"])
  }
}
