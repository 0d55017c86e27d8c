import Keyspace
import TestSupport
import Testing

@testable import Member

@Suite struct ServiceStartTests {
  @Test func `the service begins once, when the first read index is applied`() {
    var start = ServiceStart.awaitingReadIndex
    var begins = [start.recordApplied(5)]

    start.recordReadIndex(7)
    start.recordReadIndex(9)
    begins += [6, 7, 9].map { start.recordApplied($0) }

    #expect(begins == [false, false, true, false])
  }

  @Test func `a restarted member catches up by itself, once it has a quorum`() async throws {
    try await withCluster { cluster in
      for name in cluster.names { _ = try await cluster.put("key", "1", on: name) }
      await cluster.stop("a")
      let revision = try await cluster.put("key", "2", on: "b")
      for name in ["b", "c"] { await cluster.stop(name) }

      try await cluster.start("a")
      let member = try #require(cluster.members["a"])
      #expect(!member.hasCaughtUp)
      try await cluster.start("b")

      try await eventually { member.hasCaughtUp }
      #expect(member.keyspace.position.revision == revision)
    }
  }
}
