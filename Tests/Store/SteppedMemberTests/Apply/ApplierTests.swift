import Keyspace
import NIOCore
import NIOEmbedded
import Raft
import Testing

@testable import Member

@Suite struct ApplierTests {
  @Test
  func `a batch completes only this member's proposals, and a plain write is urgent only in a new term`()
    throws
  {
    try MemberFixture.with { cluster in
      let (platform, pending) = (InterceptingPlatform(base: cluster.platform), PendingProposals())
      let (results, reply) = (Recorder<ApplyResult>(), MemberFixture.Reply<CommandOutcome>())
      let applier = Applier(
        keyspace: Keyspace(store: try VersionStore.open(directory: cluster.folder)),
        myself: OwnID(MemberID(2), cluster: 1), membership: .none, pending: pending,
        feeds: WatchFeeds(revision: 1, compactRevision: -1), platform: platform,
        sinks: Applier.Sinks(
          applied: results.add, release: { _, _ in }, checkpointWanted: {}, awaitCapacity: { true },
          whilePaused: { try $0() }, failed: cluster.fatal.add))
      let proposal = PendingProposal(
        command: [], deadline: .distantFuture, eventLoop: platform.eventLoop, completion: reply.add)
      pending.add([proposal], from: 7, term: 1)

      // Three members have used the same request ID.
      for (index, term): (LogIndex, Term) in [(1, 1), (2, 1), (3, 2)] {
        let payload = CommandEnvelope.encode(origin: MemberID(index), id: 7, command: Command.put("k").bytes)
        applier.submit(.entries([Entry(index: index, term: term, kind: .command, payload: payload)]))
      }
      applier.stop()

      #expect(results.values.map(\.isUrgent) == [true, false, true])
      #expect(reply.value()?.revision == 3 && platform.batches.values == [[1], [2], [3]])
    }
  }
}
