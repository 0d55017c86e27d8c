import Keyspace
import MemberTable
import MetricTypes
import NIOCore
import NIOEmbedded
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct CheckpointingTests {
  private func perform(
    _ cluster: MemberFixture, checkpoints: Bool = true, compacts: Bool = true, isRetry: Bool = false,
    whenIdle: () throws -> Void = {}
  ) -> CheckpointSchedule.Outcome? {
    cluster.platform.checkpointer?.checkpointing.perform(
      .init(checkpoints: checkpoints, compacts: compacts, isRetry: isRetry), whenIdle: whenIdle)
  }

  @Test func `a checkpoint is wanted after a compaction or with a full Delta, and made only of changes`()
    throws
  {
    try MemberFixture.with { cluster in
      let durations = Recorder<TimeAmount>()
      cluster.configuration.limits.deltaBytes = 32 << 10
      cluster.adjust = { $0.diskTiming.checkpointed = durations.add }
      try cluster.follow(atLevel: .v1)

      let requests = [Command.put("k"), .compact(revision: 2), .put("k"), .put("k", bytes: 32 << 10)].map {
        cluster.b.append($0)
        return cluster.platform.checkpointer?.requests
      }
      let counts = [false, true, true].map {
        _ = perform(cluster, checkpoints: $0)
        return durations.values.count
      }

      #expect(requests == [0, 1, 1, 2] && counts == [0, 1, 1])
    }
  }

  @Test func `a compaction takes steps, and its waiter completes after the last`() throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { $0.tuning.compactionRevisions = 2 }
      try cluster.follow(atLevel: .v1)
      for _ in 0..<8 { cluster.b.append(.put("k")) }
      try cluster.checkpoint()
      cluster.b.append(.compact(revision: 9))
      let wait = cluster.request(cluster.member.awaitCompaction)
      #expect(cluster.platform.checkpointer?.requests == 2 && perform(cluster, compacts: false) == .idle)

      var (steps, idleCalls) = (1, 0)
      while perform(cluster, checkpoints: false, whenIdle: { idleCalls += 1 }) == .compacting, steps < 20 {
        steps += 1
        cluster.run(5)
        #expect(wait.state() == .waiting)
      }
      cluster.run(5)
      _ = perform(cluster)

      #expect(wait.state() == .done && steps > 1 && idleCalls == 1)
      let registry = MetricsRegistry()
      cluster.member.metrics.register(in: registry)
      let text = registry.text()
      #expect(
        text.contains("pause_duration_milliseconds_count \(steps)\n")
          && text.contains("total_duration_milliseconds_count 1\n"))
      #expect(text.contains("compaction_last 1") && text.contains("pending_events_total 0"))
    }
  }

  @Test func `a wait for the checkpointer times out`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      let wait = cluster.request(cluster.member.awaitCompaction)
      cluster.run(600)

      #expect(wait.state() == .failed(.timedOut))
    }
  }

  @Test func `a snapshot is prepared by a quorum and then a checkpoint`() throws {
    try MemberFixture.with { cluster in
      try cluster.join()
      let refused = cluster.request(cluster.member.prepareSnapshot)
      cluster.run(600)
      cluster.b.lead(term: 1)
      cluster.b.append()

      let wait = cluster.request(cluster.member.prepareSnapshot)
      cluster.run(1000)
      #expect(wait.state() == .waiting && cluster.platform.checkpointer?.requests == 1)
      try cluster.checkpoint()
      cluster.run(5)

      #expect(wait.state() == .done && refused.state() == .failed(.noLeader))
    }
  }

  @Test func `a full disk is reported once, and so is its end`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      let rounds = [(true, false), (true, true), (false, true), (false, false)].map { isFull, isRetry in
        cluster.platform.checkpointer?.checkpointing.pretendFull(isFull)
        return (outcome: perform(cluster, isRetry: isRetry), lacksSpace: cluster.member.lacksSpace)
      }

      #expect(
        rounds.map(\.outcome) == [.noSpace, .noSpace, .idle, .idle]
          && rounds.map(\.lacksSpace) == [true, true, false, false])
      #expect(
        cluster.log.count("Until space is available") == 1 && cluster.log.count("checkpoints resumed") == 1)
    }
  }

  @Test func `any other error of a round is fatal`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      let outcome = perform(cluster) { throw InternalFault("test") }

      #expect(outcome == .failed && cluster.fatal.take().count == 1)
    }
  }

  @Test func `an applier that has given up waiting for room applies nothing more`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()

      for hasCapacity in [false, true] {
        cluster.platform.checkpointer?.hasCapacity = hasCapacity
        cluster.b.append(.put("k"))
      }

      #expect(cluster.member.keyspace.position.appliedIndex == 3)
    }
  }

  @Test(arguments: [1, 1 << 20])
  func `a backlog is applied without waiting for a timer, in batches that end where hashes are sampled`(
    queueBytes: Int
  ) throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { ($0.tuning.applyQueueBytes, $0.tuning.applyBatchBytes) = (queueBytes, queueBytes) }
      try cluster.follow(atLevel: .v1)
      let changes = Recorder<AppliedChanges>()
      _ = cluster.member.followChanges(on: cluster.platform.loop, body: changes.add)
      let last = queueBytes == 1 ? 4 : ClusterMonitor.sampleStride + 1
      let payload = CommandEnvelope.encode(origin: cluster.b.id, id: 0, command: Command.put("k").bytes)

      let entries = (2...last).map { Entry(index: $0, term: 1, kind: .command, payload: payload) }
      cluster.b.send(
        cluster.b.frame(.append(Append(previous: cluster.b.last, entries: entries, commit: last))))

      #expect(
        changes.values.map { UInt64($0.revision) } == (queueBytes == 1 ? [2, 3, 4] : [last - 1, last]))
    }
  }

  @Test func `events carry the previous value only while a watch wants it, and reach no paused loop`() throws
  {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.b.append(.put("k"))
      let changes = Recorder<AppliedChanges>()
      _ = cluster.member.followChanges(on: cluster.platform.loop, body: changes.add)

      for count in [1, -1] {
        cluster.member.changePreviousWanted(by: count)
        cluster.b.append(.put("k", bytes: 2))
      }
      cluster.member.pauseChanges(on: cluster.platform.loop)
      cluster.b.append(.compact(revision: 3))

      #expect(changes.values.map { $0.changes.first?.events.first?.previous != nil } == [true, false])
      #expect(cluster.member.resumeChanges(on: cluster.platform.loop)?.compactRevision == 3)
      #expect(cluster.member.changeCounts == ChangeCounts(puts: 3, creates: 1, putBytes: 8, revision: 4))
    }
  }

  @Test(arguments: [false, true])
  func `the keyspace is verified at each interval, and at once if the start has not finished that`(
    isDone: Bool
  ) throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { $0.tuning.steps.checkRecords = 1 }
      try cluster.follow()
      for key in ["x", "y", "z"] { cluster.b.append(.put(key)) }
      try cluster.checkpoint()

      let check = KeyspaceCheck(
        cluster.member.keyspace.store, isDone: isDone, interval: .seconds(1), platform: cluster.platform,
        logger: cluster.log.logger)
      let passes = [3, 500, 1000].map { (milliseconds: Int64) in
        cluster.run(milliseconds)
        return cluster.log.count("integrity check passed")
      }
      check.stop()

      #expect(
        passes == (isDone ? [0, 0, 1] : [0, 1, 2]) && cluster.platform.stopped == ["check"]
          && cluster.log.count("checked=all") == 1)
    }
  }

  @Test func `a start verifies the keyspace for less than 200 ms`() throws {
    try MemberFixture.with { cluster in
      cluster.adjust = { $0.tuning.steps.checkRecords = 1 }
      try cluster.follow()
      for key in ["x", "y", "z"] { cluster.b.append(.put(key)) }
      try cluster.checkpoint()
      let store = cluster.member.keyspace.store
      let before = store.maintenanceCount

      let isDone = try KeyspaceCheck.begin(store, on: InterceptingPlatform(base: cluster.platform, tick: 100))

      #expect(!isDone && store.maintenanceCount == before + 1)
    }
  }

  @Test func `only changes are frozen, and a checkpoint has the applied membership`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow(atLevel: .v1)
      try cluster.checkpoint()
      let (store, membership) = (
        cluster.member.keyspace.store, Membership(voters: [cluster.id, cluster.b.id])
      )

      let before = store.maintenanceCount
      cluster.platform.checkpointer?.checkpointing.freeze()
      cluster.b.append(.membership, membership.encoded)
      cluster.platform.checkpointer?.checkpointing.freeze()
      #expect(store.maintenanceCount == before + 1)
      try cluster.checkpoint()

      #expect(try Membership(stored: store.blob("membership")) == membership)
      #expect(try Membership(stored: Membership.none.encoded) == nil)
    }
  }
}
