import Keyspace
import MemberTable
import NIOCore
import NIOEmbedded
import Raft
import StoreAuthorization
import StoreConfiguration
import Testing

@testable import Member

@Suite struct ProposalTests {
  @Test func `a leader responds once a follower has the entry, and the published status follows`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()

      let put = cluster.propose(.put("k"))

      let (status, last) = (cluster.member.status, cluster.b.last.index)
      #expect(put.value()?.revision == 2 && cluster.b.commands.last == .put("k"))
      #expect([status.lastLogIndex, status.commitIndex, status.appliedIndex] == [last, last, last])
      #expect(status.leaderChanges == 1 && status.electionTimeout == 1_000_000_000)
    }
  }

  @Test(arguments: [false, true])
  func `without a leader a proposal waits until its deadline`(isAdmitted: Bool) throws {
    try MemberFixture.with { cluster in
      if isAdmitted { try cluster.join() } else { try cluster.start() }

      let put = cluster.propose(.put("k"))
      cluster.run(599)
      #expect(put.state() == .waiting && cluster.member.status.proposalsPending == (isAdmitted ? 1 : 0))
      cluster.run(1)

      #expect(put.state() == .failed(.noLeader))
      #expect(
        cluster.member.status.proposalsFailed == (isAdmitted ? 1 : 0)
          && cluster.member.status.proposalsPending == 0)
    }
  }

  @Test func `a waiting proposal is forwarded as soon as a leader is known`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      let put = cluster.propose(.put("k"))

      cluster.b.lead(term: 3)
      let forward = try #require(cluster.b.link.take().forwards.first)
      cluster.b.append(forward)

      #expect(forward.term == 3 && put.state() == .done)
    }
  }

  @Test func `the size limit leaves 64 KiB for the encoding`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      let limit = 1000 + (64 << 10)
      let fitting = limit - 64 - (Command.put("k", bytes: 60_000).bytes.count - 60_000)

      let puts = [fitting, fitting + 1].map { cluster.propose(.put("k", bytes: $0)).state() }

      #expect(puts == [.done, .failed(.tooLarge(bytes: limit + 1, limit: limit))])
    }
  }

  @Test func `a command that cannot be encoded fails at once`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      let deep = (0...64).reduce(TxnRequest(compares: [], success: [], failure: [])) { inner, _ in
        TxnRequest(compares: [], success: [.txn(inner)], failure: [])
      }

      let own = Recorder<RequestError?>()
      cluster.member.loop.mailbox.submit(
        .txn(deep), by: .system, isAuthEnabled: false, until: .distantFuture, completion: own.add)
      let client = cluster.propose(.txn(deep))

      #expect(
        own.values == [.keyspace(.tooManyOperations)]
          && client.state() == .failed(.keyspace(.tooManyOperations)))
    }
  }

  @Test func `a new connection carries the pending proposals again, before those that waited for it`() throws
  {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.propose(.put("first"))
      let first = cluster.b.link.take().forwards
      cluster.b.link.close()
      cluster.run()
      cluster.b.lead(term: 1)
      cluster.propose(.put("second"))

      cluster.c.link.close()
      cluster.run(5)

      let again = cluster.b.link.take().forwards
      #expect(again.map(\.command) == [.put("first"), .put("second")] && again.first == first.first)
      #expect(cluster.c.link.frames.forwards == [])
    }
  }

  @Test func `a leader that is heard again in its term gets the pending proposals again`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.propose(.put("k"))
      let first = cluster.b.link.take().forwards

      cluster.b.incoming.close()
      cluster.run()
      #expect(cluster.member.raftStatus.leader == nil)
      cluster.b.connect()
      cluster.b.lead(term: 1)

      #expect(cluster.b.link.take().forwards == first && cluster.member.status.leaderChanges == 2)
    }
  }

  @Test(arguments: [false, true])
  func `a proposal is repeated only when an entry of a later term is applied`(isRefused: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let put = cluster.propose(.put("k"))

      cluster.c.lead(term: 2, after: cluster.b)
      cluster.run(590)
      #expect(cluster.c.link.take().forwards == [] && cluster.log.count("retrying proposals") == 0)
      cluster.c.append()
      let forward = try #require(cluster.c.link.take().forwards.first)
      if isRefused { cluster.c.send(.forwardRefused(id: forward.id, isOverload: false)) }
      cluster.run(10)

      #expect(forward.term == 2 && put.state() == .failed(.timedOutLeaderLost))
    }
  }

  @Test(arguments: [false, true])
  func `a proposal that its leader neglects times out`(isRefused: Bool) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let put = cluster.propose(.put("k"))
      let forward = try #require(cluster.b.link.take().forwards.first)

      cluster.run(590)
      if isRefused { cluster.b.send(.forwardRefused(id: forward.id, isOverload: false)) }
      cluster.run(10)

      #expect(put.state() == .failed(.timedOut))
    }
  }

  @Test func `a refused proposal is retried under a new ID, unless the leader is overloaded`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let put = cluster.propose(.put("k"))
      let first = try #require(cluster.b.link.take().forwards.first)

      cluster.b.send(.forwardRefused(id: first.id, isOverload: false))
      cluster.sweep()
      let second = try #require(cluster.b.link.take().forwards.first)
      cluster.b.send(.forwardRefused(id: second.id, isOverload: true))

      #expect(second.id > first.id && put.state() == .failed(.overloaded))
    }
  }

  @Test func `another member's entry completes no proposal with the same ID`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let put = cluster.propose(.put("k"))
      let forward = try #require(cluster.b.link.take().forwards.first)

      cluster.b.append(
        .command, CommandEnvelope.encode(origin: cluster.c.id, id: forward.id, command: forward.command.bytes)
      )

      #expect(put.state() == .waiting)
    }
  }

  @Test func `a leader appends a forwarded command once for each process, and only in its term`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      let before = cluster.c.commands.count
      func forward(_ key: String, id: RequestID, term: Term = 1) {
        cluster.b.send(.forward(term: term, id: id, payload: Command.put(key).payload))
      }

      forward("first", id: 5)
      forward("other term", id: 6, term: 2)
      cluster.b.connect()
      forward("same", id: 5)
      forward("older", id: 4)
      cluster.b.process += 1
      cluster.b.connect()
      forward("restarted", id: 4)

      #expect(cluster.c.commands[before...] == [.put("first"), .put("restarted")])
    }
  }

  @Test func `a follower ignores a forwarded command`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      cluster.c.send(.forward(term: 1, id: 1, payload: Command.put("k").payload))

      #expect(cluster.c.link.frames == [] && cluster.b.link.frames == [])
    }
  }

  @Test func `a leader with too much uncommitted refuses its own and forwarded commands`() throws {
    try MemberFixture.with { cluster in
      cluster.configuration.limits.maxUncommittedBytes = 1000
      try cluster.lead()
      for peer in cluster.peers { peer.role = .silent }
      cluster.propose(.put("k", bytes: 900))

      let own = cluster.propose(.put("k", bytes: 900))
      cluster.b.send(.forward(term: 1, id: 9, payload: Command.put("k", bytes: 900).payload))

      #expect(own.state() == .failed(.overloaded))
      #expect(cluster.b.link.frames.last == .forwardRefused(id: 9, isOverload: true))
    }
  }

  @Test func `a proposal during a transfer goes to the next leader`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      _ = cluster.transfer(to: cluster.b.id)

      cluster.propose(.put("k"))
      cluster.c.send(.forward(term: 1, id: 9, payload: Command.put("k").payload))
      #expect(cluster.c.link.frames.last == .forwardRefused(id: 9, isOverload: false))
      cluster.b.lead(term: 2)

      #expect(cluster.b.link.frames.forwards.map(\.command) == [.put("k")])
    }
  }

  @Test func `proposals leave at the end of their client's turn, and wait 4 ms at most for a crowd`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      let client = EmbeddedEventLoop()
      defer { try? client.syncShutdownGracefully() }
      var forwarded: [Int] = []

      for count in [16, 1] {
        for _ in 0..<count { cluster.member.propose(.put("k"), timeout: .seconds(1), on: client) { _ in } }
        for milliseconds: Int64 in [0, 4, 0] {
          cluster.run(milliseconds)
          forwarded.append(cluster.b.link.take().forwards.count)
          client.advanceTime(by: .milliseconds(milliseconds))
        }
      }

      #expect(forwarded == [0, 16, 0, 0, 0, 1])
    }
  }

  @Test func `each forwarded command of a turn gets its own refusal`() throws {
    try MemberFixture.with { cluster in
      try cluster.lead()
      _ = cluster.transfer(to: cluster.b.id)
      let put = Command.put("k").payload

      cluster.c.incoming.send(.forward(term: 1, id: 8, payload: put), .forward(term: 1, id: 9, payload: put))

      #expect(
        cluster.c.link.frames.suffix(2) == [
          .forwardRefused(id: 8, isOverload: false), .forwardRefused(id: 9, isOverload: false),
        ])
    }
  }
}
