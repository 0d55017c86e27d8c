import Keyspace
import NIOCore
import Raft
import Testing

@testable import Member

@Suite("The delay of apply for tests")
struct ApplyDelayTests {
  private let myself = MemberID(1)
  private let start = NIODeadline.uptimeNanoseconds(0)

  private func batch(_ index: LogIndex, from origin: UInt64) -> [Entry] {
    let payload = CommandEnvelope.encode(origin: MemberID(origin), id: index, command: [])
    return [Entry(index: index, term: 1, kind: .command, payload: payload)]
  }

  private func take(
    _ delayed: inout DelayedEntries, after milliseconds: Int64, awaited: LogIndex = 0
  ) -> [LogIndex] {
    var indexes: [LogIndex] = []
    while let entries = delayed.takeNext(now: start + .milliseconds(milliseconds), awaited: awaited) {
      indexes += entries.map(\.index)
    }
    return indexes
  }

  @Test func `each batch leaves after its own delay`() {
    var delayed = DelayedEntries(delay: .milliseconds(100))
    _ = delayed.add(batch(1, from: 2), myself: myself, now: start)
    _ = delayed.add(batch(2, from: 2), myself: myself, now: start + .milliseconds(10))

    let taken = [take(&delayed, after: 99), take(&delayed, after: 100), take(&delayed, after: 110)]

    #expect(taken == [[], [1], [2]])
  }

  @Test func `an own or awaited entry releases those before it and no later ones`() {
    var delayed = DelayedEntries(delay: .milliseconds(100))
    for index: LogIndex in 1...4 {
      _ = delayed.add(batch(index, from: index == 2 ? 1 : 2), myself: myself, now: start)
    }

    let taken = [take(&delayed, after: 0), take(&delayed, after: 0, awaited: 3)]

    #expect(taken == [[1, 2], [3]])
  }

  @Test func `the writes and linearizable reads of a follower do not wait for the delay`() async throws {
    let platform: (String) -> any Platform = { _ in ProcessPlatform(applyDelay: .seconds(3600)) }
    try await withCluster(on: platform) { cluster in
      let leader = try await cluster.leader()
      let name = try #require(cluster.names.first { $0 != leader })
      let follower = try #require(cluster.members[name])
      _ = try await cluster.put("key", "1", on: name)

      _ = try await cluster.put("key", "2", on: leader)
      let read = try await cluster.get("key", on: name)
      let written = try await cluster.put("key", "3", on: name)

      #expect(read == "2")
      #expect(follower.keyspace.position.revision == written)
    }
  }
}
