import Foundation
import Keyspace
import NIOCore
import Raft
import Synchronization
import TestSupport
import Testing

@testable import Member

@Suite struct CheckpointThreadTests {
  private final class Subject: Sendable {
    let folder = NSTemporaryDirectory() + "tern-test-\(UUID())"
    let keyspace: Keyspace
    let blocks = Mutex<[Bool]>([])

    init() throws {
      keyspace = Keyspace(
        store: try VersionStore.open(directory: folder, options: StoreOptions(deltaLimit: 8 << 10)))
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    var checkpointIndex: LogIndex { keyspace.store.checkpointPosition.appliedIndex }

    func start(interval: TimeAmount = .hours(1), checkpointed: @escaping @Sendable () -> Void = {})
      -> CheckpointThread
    {
      var tuning = Tuning()
      tuning.checkpointInterval = interval
      let sinks = Checkpointing.Sinks(
        checkpointed: { _, _ in checkpointed() }, failed: { Issue.record($0) }, waitsForSpace: { _ in },
        blocksApply: { isBlocked in self.blocks.withLock { $0.append(isBlocked) } })
      return CheckpointThread(
        Checkpointing(
          keyspace: keyspace, membership: { .none }, tuning: tuning, timing: DiskTiming(),
          metrics: MemberMetrics(), sinks: sinks))
    }

    func write(bytes: Int = 1) throws {
      let command = try CommandCodec.encode(
        .put(PutRequest(key: [1], value: Array(repeating: 0, count: bytes))))
      let entry = CommittedEntry(
        index: keyspace.position.appliedIndex + 1, term: 1, payload: command, start: 0)
      _ = try keyspace.apply([entry], collectsPrevious: false)
    }
  }

  @Test func `a request waits for the end of a pause, and a stop makes a last checkpoint`() async throws {
    let subject = try Subject()
    let thread = subject.start()

    try thread.whilePaused {
      try subject.write()
      thread.want()
      usleep(50_000)
      #expect(subject.checkpointIndex == 0)
    }
    try await eventually { subject.checkpointIndex == 1 }
    try subject.write()
    thread.stop()

    #expect(subject.checkpointIndex == 2)
  }

  @Test func `a pause waits for the end of a round`() throws {
    let (subject, inRound, inPause) = (
      try Subject(), DispatchSemaphore(value: 0), DispatchSemaphore(value: 0)
    )
    // An expectation on the checkpoint thread would belong to no test.
    let overlaps = Mutex<[Bool]>([])
    let thread = subject.start {
      inRound.signal()
      let isPaused = inPause.wait(timeout: .now() + .milliseconds(50)) == .success
      overlaps.withLock { $0.append(isPaused) }
    }
    defer { thread.stop() }
    try subject.write()
    thread.want()
    let hasBegun = inRound.wait(timeout: .now() + 60) == .success
    try #require(hasBegun)

    try thread.whilePaused { inPause.signal() }

    let seen = overlaps.withLock { $0 }
    #expect(seen == [false])
  }

  @Test func `a change is checkpointed after the interval`() async throws {
    let subject = try Subject()
    let thread = subject.start(interval: .milliseconds(30))
    defer { thread.stop() }

    try subject.write()

    try await eventually { subject.checkpointIndex == 1 }
  }

  @Test func `a full Delta waits for a checkpoint, which is no lack of space`() throws {
    let subject = try Subject()
    let thread = subject.start()
    defer { thread.stop() }
    try subject.write(bytes: 16 << 10)

    #expect(thread.awaitCapacity())

    #expect(subject.checkpointIndex == 1 && subject.blocks.withLock { $0 } == [])
  }

  @Test(arguments: [false, true])
  func `a wait for space is reported once, and ends with space or with the member`(getsSpace: Bool)
    async throws
  {
    let subject = try Subject()
    let (thread, applier) = (subject.start(), PosixThread(name: "apply"))
    subject.keyspace.store.pretendFull(true)
    try subject.write(bytes: 16 << 10)
    let result = Mutex<Bool?>(nil)

    applier.start { result.withLock { $0 = thread.awaitCapacity() } }
    try await eventually { subject.blocks.withLock { !$0.isEmpty } }
    if getsSpace { subject.keyspace.store.pretendFull(false) } else { thread.endWaiting() }
    applier.join()
    thread.stop()

    #expect(result.withLock { $0 } == getsSpace && subject.blocks.withLock { $0 } == [true, false])
  }
}
