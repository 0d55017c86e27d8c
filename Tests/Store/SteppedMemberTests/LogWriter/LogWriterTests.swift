import Foundation
import NIOCore
import Raft
import Testing
import WriteAheadLog

@testable import Member

@Suite struct LogWriterTests {
  private final class File: LogFile {
    private let file: any LogFile
    private let storage: Storage

    init(_ file: any LogFile, in storage: Storage) { (self.file, self.storage) = (file, storage) }

    var count: Int { get throws(LogError) { try file.count } }

    func read(into bytes: UnsafeMutableRawBufferPointer, at offset: Int) throws(LogError) -> Int {
      try file.read(into: bytes, at: offset)
    }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(LogError) {
      try file.write(bytes, at: offset)
    }

    func sync() { storage.onSync() }

    func truncateRemoved(to count: Int) -> Bool {
      storage.truncations.append(count)
      storage.onTruncate()
      return file.truncateRemoved(to: count)
    }
  }

  /// Files whose creation fails on demand.
  private final class Storage: LogStorage, @unchecked Sendable {
    var failure: Int32?
    var onSync = {}
    var onSyncDirectory = {}
    var onTruncate = {}
    var truncations: [Int] = []
    private let files: FileStorage

    init(_ files: FileStorage) { self.files = files }

    func create(_ name: String) throws(LogError) -> any LogFile {
      if let failure { throw .io(operation: "open", path: name, code: failure) }
      return File(try files.create(name), in: self)
    }

    func syncDirectory() throws(LogError) {
      onSyncDirectory()
      try files.syncDirectory()
    }

    var path: String { files.path }
    func list() throws(LogError) -> [String] { try files.list() }
    func open(_ name: String) throws(LogError) -> any LogFile { File(try files.open(name), in: self) }
    func rename(_ name: String, to newName: String) throws(LogError) { try files.rename(name, to: newName) }
    func remove(_ name: String) throws(LogError) { try files.remove(name) }
    func close() { files.close() }
  }

  private struct Disk {
    let storage: Storage
    let log: WriteAheadLog
    let writer: LogWriter
    let durable = Recorder<PersistTicket>()
    let syncs = Recorder<TimeAmount>()

    init(_ cluster: MemberFixture, blocks: Int = 64, spares: Int = 0) throws {
      storage = Storage(try FileStorage(path: cluster.folder))
      (log, _) = try WriteAheadLog.open(
        storage: storage, options: LogOptions(segmentBytes: blocks * 4096, spareSegments: spares))
      writer = LogWriter(
        log: log, hardState: HardState(), timing: DiskTiming(synced: syncs.add), logger: cluster.log.logger,
        platform: InterceptingPlatform(base: cluster.platform), onDurable: durable.add,
        onFailure: cluster.fatal.add)
    }

    /// Submits the entry with its index as the ticket.
    func write(_ index: LogIndex, bytes: Int = 1) {
      let entry = Entry(index: index, term: 1, kind: .command, payload: Array(repeating: 1, count: bytes))
      writer.submit(
        .persist(
          Persist(
            ticket: index, hardState: index == 1 ? HardState(term: 1) : nil, entries: [entry], commit: 0)))
    }
  }

  @Test func `writes share a sync, and a commit hint needs none`() throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster)

      for index: LogIndex in [1, 2] { disk.write(index) }
      for ticket: PersistTicket in [3, 4] {
        disk.writer.submit(.persist(Persist(ticket: ticket, hardState: nil, entries: [], commit: ticket - 2)))
        cluster.run()
      }

      #expect(
        disk.durable.values == [3, 4] && disk.syncs.values.count == 1 && disk.log.durablePosition.index == 2)
      #expect(cluster.platform.calls["log-spares"] == nil)
    }
  }

  @Test func `an idle log is marked after 20 ms, but in a trickle only when that ends`() throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster)
      disk.write(1)
      cluster.run(19)
      #expect(disk.log.needsMark)
      cluster.run(1)
      #expect(!disk.log.needsMark)

      let unmarked = (2...17).map { (index: LogIndex) in
        disk.write(index)
        cluster.run(100)
        return disk.log.needsMark
      }
      disk.write(18)
      cluster.run(12_119)
      #expect(!unmarked.contains(true) && disk.log.needsMark)
      cluster.run(1)

      #expect(!disk.log.needsMark)
    }
  }

  @Test(arguments: [ENOSPC, EIO])
  func `a write without space is retried twice a second, and any other failure never`(code: Int32) throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster, blocks: 4)
      disk.storage.failure = code

      // No two of these fit in one segment, so the write has to create another.
      for index: LogIndex in [1, 2] { disk.write(index, bytes: 6000) }
      cluster.run(999)
      disk.storage.failure = nil
      #expect(disk.durable.values == [])
      if code == EIO { disk.write(3) }
      cluster.run(1)

      #expect(
        disk.durable.values == (code == ENOSPC ? [2] : [])
          && cluster.fatal.take().count == (code == EIO ? 1 : 0))
    }
  }

  @Test(arguments: [false, true])
  func `a reset completes once it is durable, and keeps the vote`(lacksSpace: Bool) throws {
    try MemberFixture.with { cluster in
      let (disk, resets) = (try Disk(cluster, blocks: 4), Recorder<LogIndex>())
      disk.write(1, bytes: 6000)
      cluster.run()

      disk.storage.failure = lacksSpace ? ENOSPC : nil
      for index: LogIndex in [5, 9] {
        disk.writer.submit(
          .reset(LogPosition(index: index, term: 1)) { [log = disk.log] in
            resets.add(log.durablePosition.index)
          })
      }
      cluster.run()
      disk.storage.failure = nil
      cluster.run(500)
      try disk.log.close()

      #expect(
        try resets.values == [5, 9]
          && WriteAheadLog.inspect(directory: cluster.folder, locks: false)?.hardState.term == 1)
    }
  }

  @Test func `a cut may follow its entries in one batch, and the loader then lacks them`() throws {
    try MemberFixture.with { cluster in
      let (disk, loaded) = (try Disk(cluster), Recorder<[Entry]?>())
      let loader = EntryLoader(log: disk.log, platform: cluster.platform, onFailure: cluster.fatal.add)

      for index: LogIndex in 1...4 { disk.write(index) }
      disk.writer.submit(.cut(LogPosition(index: 1, term: 1)))
      for first: LogIndex in [1, 2] { loader.load(first...3, maxBytes: 1000, completion: loaded.add) }
      cluster.run()
      loader.stop()
      disk.writer.stop()

      #expect(loaded.values.map { $0?.map(\.index) } == [nil, [2, 3]])
      #expect(cluster.platform.stopped == ["log-reader", "log-writer", "log-spares"])
    }
  }

  @Test func `a cut frees the space of its segments in pieces, and a write does not wait for that`() throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster, blocks: 1024)
      for index: LogIndex in 1...3 { disk.write(index, bytes: 3 << 20) }
      cluster.run()

      disk.writer.submit(.cut(LogPosition(index: 2, term: 1)))
      disk.write(4)
      cluster.run()

      #expect(disk.durable.values.last == 4 && disk.storage.truncations == [2 << 20])
      #expect(disk.log.holdsRemovedSpace)
      cluster.run(100)
      #expect(disk.storage.truncations == [2 << 20, 2 << 20] && !disk.log.holdsRemovedSpace)
    }
  }

  @Test func `a removed segment is freed only after its removal is durable, and at once on a full disk`()
    throws
  {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster, blocks: 1024)
      for index: LogIndex in 1...3 { disk.write(index, bytes: 3 << 20) }
      cluster.run()
      var heldAtSync: [Bool] = []
      disk.storage.onSyncDirectory = { heldAtSync.append(disk.log.holdsRemovedSpace) }
      try disk.log.cut(through: LogPosition(index: 2, term: 1))
      #expect(heldAtSync == [false] && disk.log.holdsRemovedSpace)
      disk.storage.onSyncDirectory = {}

      disk.storage.failure = ENOSPC
      disk.storage.onTruncate = { disk.storage.failure = nil }
      disk.write(4, bytes: 3 << 20)
      cluster.run()

      #expect(disk.durable.values.last == 4 && !disk.log.holdsRemovedSpace)
    }
  }

  @Test func `a new writer frees the space of an earlier reset, even without a job`() throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster, blocks: 1024)
      for index: LogIndex in 1...3 { disk.write(index, bytes: 3 << 20) }
      cluster.run()
      disk.writer.stop()
      try disk.log.reset(to: LogPosition(index: 9, term: 1), hardState: HardState(term: 1))
      try #require(disk.log.holdsRemovedSpace)

      let writer = LogWriter(
        log: disk.log, hardState: HardState(term: 1), timing: DiskTiming(synced: { _ in }),
        logger: cluster.log.logger, platform: cluster.platform, onDurable: { _ in },
        onFailure: cluster.fatal.add)
      cluster.run(100)

      #expect(!disk.log.holdsRemovedSpace)
      writer.stop()
    }
  }

  @Test func `a spare segment is prepared as the log fills`() throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster, blocks: 8, spares: 1)

      disk.write(1, bytes: 20_000)
      cluster.run()

      #expect(disk.log.metrics.spares == 1)
    }
  }

  @Test func `in a trickle each batch is proven once`() throws {
    try MemberFixture.with { cluster in
      var syncs = 0
      let disk = try Disk(cluster)
      for index: LogIndex in 1...17 {
        disk.write(index)
        cluster.run(100)
      }
      disk.storage.onSync = { syncs += 1 }

      disk.write(18)
      cluster.run(100)
      #expect(syncs == 2)
      disk.writer.submit(.persist(Persist(ticket: 19, hardState: nil, entries: [], commit: 18)))
      cluster.run(100)

      #expect(syncs == 2)
    }
  }

  @Test func `a slow sync postpones the mark`() throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster)
      disk.storage.onSync = { cluster.run(100) }

      disk.write(1)
      cluster.run(399)

      #expect(disk.syncs.values == [.milliseconds(100)] && disk.log.needsMark)
    }
  }

  @Test func `a stop does not wait for space`() throws {
    try MemberFixture.with { cluster in
      let disk = try Disk(cluster, blocks: 4)
      disk.storage.failure = ENOSPC

      for index: LogIndex in [1, 2] { disk.write(index, bytes: 6000) }
      disk.writer.stop()

      #expect(cluster.fatal.take().count == 1 && disk.durable.values == [])
    }
  }

  @Test func `a failed read is fatal, and is not taken for a compaction`() throws {
    try MemberFixture.with { cluster in
      let (disk, loaded) = (try Disk(cluster), Recorder<[Entry]?>())
      let loader = EntryLoader(log: disk.log, platform: cluster.platform, onFailure: cluster.fatal.add)
      try disk.log.close()

      loader.load(1...1, maxBytes: 1000, completion: loaded.add)
      cluster.run()

      #expect(cluster.fatal.take().count == 1 && loaded.values.isEmpty)
    }
  }
}
