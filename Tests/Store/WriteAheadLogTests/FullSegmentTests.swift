import Raft
import Synchronization
import Testing
import WriteAheadLog

/// At first each of three segments is full with one entry, whose term is its index.
@Suite struct FullSegmentTests {
  private let disk = TracedDisk()
  private let log: WriteAheadLog
  private let entries = (1...3).map { Entry(index: $0, term: $0, kind: .membership, payload: zeros(7000)) }

  init() throws {
    log = try WriteAheadLog.open(storage: disk, options: .tiny()).log
    try log.append(hardState: nil, entries: entries, commit: 0)
    try log.sync()
  }

  private func recover(tailBytes: Int = 0) throws -> RecoveredLog {
    var options = LogOptions.tiny(seed: 2)
    options.tailBytes = tailBytes
    return try WriteAheadLog.open(storage: disk, options: options).recovered
  }

  @Test func `each segment has its own nonce`() throws {
    let nonces = try disk.base.segments.map { try SegmentHeader.decode(disk.base.bytes($0), name: $0).nonce }

    #expect(Set(nonces).count == 3)
  }

  @Test func `the tail has the last batches that fit together`() throws {
    let two = 2 * (7000 + Record.entryHeadBytes)

    #expect(try [two - 1, two].map { try recover(tailBytes: $0).tail.map(\.index) } == [[3], [2, 3]])
  }

  @Test func `a cut is written once, however often it is tried`() throws {
    disk.base.state.withLock { $0.space = 0 }
    for _ in 0..<3 { #expect(throws: LogError.self) { try log.cut(through: entries[0].position) } }
    disk.base.state.withLock { $0.space = .max }

    try log.cut(through: entries[0].position)
    try log.append(hardState: HardState(term: 4), entries: [], commit: 0)
    try log.cut(through: entries[0].position)

    #expect(log.metrics.syncs == 4)
  }

  @Test func `recovery completes a cut whose segments were not recycled`() throws {
    disk.state.withLock { $0.interruption = ("rename 1.log", { disk.base.state.withLock { $0.fuse = 0 } }) }
    #expect(throws: CrashDisk.powerCut) { try log.cut(through: entries[1].position) }
    disk.base.state.withLock { $0.fuse = nil }

    #expect(try recover().memberships.map(\.index) == [3])
    #expect(disk.base.segments.count == 2)
  }

  @Test func `a truncated segment is not kept as a spare`() throws {
    disk.base.edit(disk.base.segments[0]) { $0.removeLast() }

    try log.cut(through: entries[1].position)

    #expect(log.metrics.spares == 1)
  }

  @Test func `a read that fails while its entry is cut reports the cut`() throws {
    let cutAndFail: @Sendable () -> Void = {
      try? log.cut(through: entries[0].position)
      disk.state.withLock { $0.failure = ($0.operations.count, 5) }
    }
    disk.state.withLock { $0.interruption = ("read", cutAndFail) }

    #expect(try log.read(from: 1, through: 1, maxBytes: 1) == nil)
  }

  @Test func `a read that fails while the log is closed reports that`() {
    disk.base.edit(disk.base.segments[0]) { $0[600] ^= 1 }
    disk.state.withLock { $0.interruption = ("read", { try? log.close() }) }

    #expect(throws: LogError.closed) { try log.read(from: 1, through: 1, maxBytes: 1) }
  }

  @Test func `a batch takes one read of the disk, and an empty range none`() throws {
    try log.append(hardState: nil, entries: [entry(4, term: 3), entry(5, term: 3)], commit: 0)
    try log.sync()
    _ = disk.takeOperations()

    let counts = try [(4, 5), (5, 4)].map { try log.read(from: $0, through: $1, maxBytes: .max)?.count }

    #expect(counts == [2, 0] && disk.takeOperations() == ["read 90 at 512"])
  }

  /// Recovery reads all blocks after the header, and later the last batch again.
  @Test(arguments: [("read 7680", 0), ("read 7168", 2)])
  func `a segment that shrinks during recovery is reported`(read: String, segment: Int) {
    disk.state.withLock {
      $0.interruption = (read, { disk.base.edit(disk.base.segments[segment]) { $0 = [] } })
    }

    let error = #expect(throws: LogError.self) { try recover() }

    #expect(error?.description.contains("truncated") == true)
  }

  @Test func `a torn mark is dropped although its proof was written`() throws {
    try log.mark()

    disk.base.edit(disk.base.segments[3]) { $0[512] ^= 1 }

    #expect(try recover().last.index == 3)
  }

  @Test func `a commit hint does not cover an entry that replaces another`() throws {
    try log.append(hardState: HardState(term: 4), entries: [], commit: 3)
    try log.sync()

    try log.append(hardState: nil, entries: [entry(2, term: 4)], commit: 0)
    try log.sync()

    #expect(try recover().commit == 1)
  }

  @Test func `a reset to an earlier index leaves none of the old terms`() throws {
    try log.append(hardState: nil, entries: [entry(4, term: 4)], commit: 0)

    try log.reset(to: LogPosition(index: 1, term: 4), hardState: HardState(term: 4))
    try log.append(hardState: nil, entries: [entry(2, term: 4)], commit: 0)
    try log.sync()

    #expect(try recover().terms == [TermRun(firstIndex: 2, term: 4)])
  }
}
