import Keyspace
import MemberTable
import NIOCore
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct ReadTests {
  @Test func `reads that come during a round share the next one`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.respondsToReads = false
      let reads = [cluster.read(), cluster.read(), cluster.read()]

      var states: [[RequestState]] = []
      for _ in 0..<2 {
        let requests = cluster.b.link.take().readRequests
        try #require(requests.count == 1)
        cluster.b.send(cluster.b.frame(.readIndexResponse(context: requests[0], index: 3)))
        states.append(reads.map { $0.state() })
      }

      #expect(
        states == [[.done, .waiting, .waiting], [.done, .done, .done]]
          && cluster.b.link.frames.readRequests == [])
    }
  }

  @Test func `a read completes as soon as its index is applied`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.put("k"), commits: false)
      let first = cluster.read()
      cluster.b.append(.put("k"), commits: false)
      cluster.platform.held = ["apply"]
      let second = cluster.read()
      cluster.b.append()
      #expect(second.state() == .waiting)

      cluster.platform.held = []

      #expect(first.state() == .done && second.state() == .done)
    }
  }

  @Test(arguments: ["leader", "index", "apply"])
  func `a read times out at its own deadline, wherever it waits`(lack: String) throws {
    try MemberFixture.with { cluster in
      if lack == "leader" { try cluster.join() } else { try cluster.follow() }
      cluster.b.respondsToReads = lack != "index"
      cluster.platform.held = ["apply"]
      if lack == "apply" { cluster.b.append() }
      let first = cluster.read()
      cluster.run(100)
      let second = cluster.read()

      cluster.run(499)
      #expect(first.state() == .waiting)
      cluster.run(1)
      #expect(
        first.state() == .failed(lack == "leader" ? .noLeader : .timedOut) && second.state() == .waiting)
      cluster.run(100)

      #expect(second.state() == first.state() && !cluster.member.loop.requests.awaitsApply)
      cluster.b.respondsToReads = true
    }
  }

  @Test func `a refused round is repeated by the next sweep`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.respondsToReads = false
      let read = cluster.read()
      let context = try #require(cluster.b.link.take().readRequests.first)

      cluster.b.respondsToReads = true
      cluster.b.send(cluster.b.frame(.readIndexResponse(context: context, index: nil)))
      #expect(read.state() == .waiting)
      cluster.sweep()

      #expect(read.state() == .done)
    }
  }

  @Test(arguments: [0, 1])
  func `a round goes to a new leader at once`(successor: Int) throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.respondsToReads = false
      let read = cluster.read()

      cluster.b.respondsToReads = true
      cluster.peers[successor].lead(term: 2, after: cluster.b)
      cluster.peers[successor].append()

      #expect(read.state() == .done)
    }
  }

  @Test func `a restarted member serves once it has applied what its leader had committed`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.kill()
      cluster.platform.held = ["apply"]
      try cluster.join()

      cluster.b.lead(term: 1)
      cluster.b.append()
      #expect(!cluster.member.hasCaughtUp)
      cluster.platform.held = []

      #expect(cluster.member.hasCaughtUp && cluster.log.count("caught up") == 2)
    }
  }

  @Test func `a read times out if only the entries before its index are committed`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow(atLevel: .v1)
      #expect(cluster.member.hasCaughtUp)
      for _ in 2...3 { cluster.b.append(.put("k"), commits: false) }
      let read = cluster.read()

      cluster.b.send(cluster.b.frame(.heartbeat(Heartbeat(commit: 2, sent: 3, round: 0))))
      cluster.run(600)

      #expect(cluster.member.status.appliedIndex == 2 && read.state() == .failed(.timedOut))
    }
  }
}
