import Raft
import Synchronization
import Testing

@testable import WriteAheadLog

@Suite struct `A log that grows with its use` {
  @Test(arguments: [(4, 16, 4), (4, 128, 32), (16, 32, 16), (1024, 4, 8), (1024, 32, 64), (1024, 900, 64)])
  func `sizes segments by its batches and its length`(batchKiB: Int, logMiB: Int, segmentMiB: Int) {
    var sizing = SegmentSizing(LogOptions())

    sizing.filled(bytes: 4 << 20, batches: 4096 / batchKiB, logBytes: logMiB << 20)

    #expect(sizing.next == segmentMiB << 20)
  }

  @Test func `gives up its large segments after a burst`() {
    var sizing = SegmentSizing(LogOptions())
    sizing.filled(bytes: 64 << 20, batches: 64, logBytes: 256 << 20)
    #expect(sizing.recycles(64 << 20) && !sizing.recycles(4 << 20))

    sizing.filled(bytes: 64 << 20, batches: 16_384, logBytes: 64 << 20)

    #expect(!sizing.recycles(64 << 20))
  }

  @Test func `starts small, takes an entry larger than its spares, and opens with one fixed size`() throws {
    let disk = CrashDisk()
    var options = LogOptions.tiny()
    options.firstSegmentBytes = 2048
    let (log, _) = try WriteAheadLog.open(storage: disk, options: options)
    while try log.prepareSpare() {}
    #expect(log.sizeOnDisk == 3 * 2048)
    let entries = [entry(1), entry(2, .init(repeating: 7, count: 6000)), entry(3)]

    try log.append(hardState: nil, entries: entries, commit: 0)
    try log.sync()

    let (reopened, _) = try WriteAheadLog.open(storage: disk.afterKill(), options: .tiny(seed: 2))
    #expect(try reopened.read(from: 1, through: 3, maxBytes: .max) == entries)
  }

  @Test func `goes on with a small segment when a larger one does not fit`() throws {
    let disk = CrashDisk()
    var options = LogOptions.tiny()
    options.firstSegmentBytes = 2048
    let (log, _) = try WriteAheadLog.open(storage: disk, options: options)
    disk.state.withLock { $0.space = 3000 }

    // The first segment holds two batches, and the next would have twice its size.
    for index in 1...LogIndex(3) {
      try log.append(hardState: nil, entries: [entry(index)], commit: 0)
      try log.sync()
    }

    #expect(log.durablePosition.index == 3)
    #expect(log.sizeInUse == 2 * 2048)
  }

  @Test func `zero-fills its first segment, and a spare whose space cannot be reserved`() throws {
    let disk = TracedDisk()
    let options = LogOptions(segmentBytes: 1 << 20 + 4096)
    _ = try WriteAheadLog.open(storage: disk, options: options)

    _ = try WriteAheadLog.open(storage: disk.base, options: options).log.prepareSpare { _ in .allocate }

    #expect(disk.takeOperations().contains("direct write 4096 at 1048576"))
    #expect(
      try disk.list().map { disk.base.bytes($0).count } == [options.segmentBytes, options.segmentBytes])
  }

  @Test func `uses only sizes within its options, and recycles those near the next one`() {
    var options = LogOptions(segmentBytes: 24 * 512, blockBytes: 512)
    options.firstSegmentBytes = 1
    var sizing = SegmentSizing(options)

    sizing.filled(bytes: 0, batches: 0, logBytes: 32 * 512)
    #expect([1536, 2048, 2049, 12_288, 12_800].filter(sizing.admits) == [2048, 12_288])
    #expect([2048, 2049, 8192, 8704].filter(sizing.recycles) == [2048, 8192])

    sizing.filled(bytes: 0, batches: 0, logBytes: 1 << 20)
    #expect(sizing.next == 12_288)
  }
}
