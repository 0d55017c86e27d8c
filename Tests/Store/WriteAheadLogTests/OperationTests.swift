import Glibc
import Raft
import Synchronization
import TestSupport
import Testing

@testable import WriteAheadLog

/// Takes a log through all that it can do, one named step at a time.
private final class Life {
  typealias Step = (name: String, action: (Life) throws -> Void)

  let disk = TracedDisk()
  /// Four blocks of each segment hold batches.
  var options = LogOptions(
    segmentBytes: 3072, blockBytes: 512, batchBytes: 472, spareSegments: 1, tailBytes: 600, seed: 1)
  var log: WriteAheadLog?
  var recovered: RecoveredLog?
  /// The last entry whose sync has returned.
  var synced: LogIndex = 0

  func open() throws {
    log = nil
    options.seed += 1
    let opened = try WriteAheadLog.open(storage: disk, options: options)
    (log, recovered, synced) = (opened.log, opened.recovered, opened.recovered.last.index)
  }

  func write(_ sizes: Int..., term: Term = 1) throws {
    let entries = zip((synced + 1)..., sizes).map { entry($0, zeros($1)) }
    try log?.append(hardState: HardState(term: term), entries: entries, commit: synced)
    try log?.sync()
    synced += LogIndex(sizes.count)
  }

  func cut(_ index: LogIndex) throws { try log?.cut(through: LogPosition(index: index, term: 1)) }

  func plant(_ name: String, bytes: Int) throws {
    _ = try disk.base.create(name)
    disk.base.edit(name) { $0 = .init(repeating: 0, count: bytes) }
  }

  static var ordinary: [Step] {
    [
      ("create", { try $0.open() }), ("mark an empty log", { try $0.log?.mark() }),
      ("write a term and an entry", { try $0.write(1) }), ("repeat the term", { try $0.write() }),
      ("prove", { try $0.log?.prove() }), ("mark", { try $0.log?.mark() }),
      ("prove again", { try $0.log?.prove() }),
      ("write exactly a batch", { try $0.write(200, 219) }),
      ("write one byte more", { try $0.write(200, 220) }),
      ("prepare a spare", { _ = try $0.log?.prepareSpare() }),
      ("prepare another", { _ = try $0.log?.prepareSpare() }),
      ("write four of the largest entries", { try $0.write(1977, 1977, 1977, 1977) }),
      ("reopen with a full segment", { try $0.open() }),
      ("read two entries of one batch", { _ = try $0.log?.read(from: 2, through: 3, maxBytes: .max) }),
      ("cut three segments", { try $0.cut(6) }), ("cut there again", { try $0.cut(6) }),
      ("write into a recycled segment", { try $0.write(1977, 1, 1) }),
      ("reopen without a mark", { try $0.open() }), ("reopen with a mark", { try $0.open() }),
      ("cut within a batch", { try $0.cut(11) }), ("write a new term", { try $0.write(term: 2) }),
      ("reopen after the cut", { try $0.open() }),
      ("reset", { try $0.log?.reset(to: LogPosition(index: 50, term: 2), hardState: HardState(term: 2)) }),
      ("close", { try $0.log?.close() }),
    ]
  }

  static var unusual: [Step] {
    [
      (
        "reopen among other files",
        {
          for name in ["a.tmp", "notes", "9.log", "spare-a1", "spare-a2", "other-a3", Segment.name(1)] {
            try $0.plant(name, bytes: 3072)
          }
          try $0.plant("spare-0", bytes: 1024)
          try $0.plant("00000000000000ff.bak", bytes: 0)
          $0.options.spareSegments = 3
          try $0.open()
        }
      ),
      ("write two entries", { try $0.write(1977, 1) }),
      (
        "reopen with a torn first batch, and no end in the segment before",
        {
          let names = $0.disk.base.segments.filter { $0.count == 20 }.suffix(2)
          $0.disk.base.edit(names.last!) { $0[560] ^= 1 }
          $0.disk.base.edit(names.first!) { $0[2560] ^= 1 }
          try $0.open()
        }
      ),
      ("write an entry", { try $0.write(1) }),
      (
        "reopen with larger blocks and segments",
        {
          ($0.options.blockBytes, $0.options.firstSegmentBytes, $0.options.segmentBytes) = (
            1024, 4096, 8 << 20
          )
          try $0.open()
        }
      ),
      ("write an entry", { try $0.write(1) }), ("write another", { try $0.write(1) }),
      ("prepare a spare", { _ = try $0.log?.prepareSpare() }),
      ("write more than the spare holds", { try $0.write(1_100_000, 1) }),
      ("fill a large spare", { _ = try $0.log?.prepareSpare() }),
      ("reserve a large spare", { _ = try $0.log?.prepareSpare { _ in .allocate } }),
      ("reopen large segments", { try $0.open() }), ("cut all", { try $0.cut($0.synced) }),
    ]
  }
}

@Suite struct OperationTests {
  @Test func `each step takes the recorded disk operations`() throws {
    let life = Life()
    let difference = try Recording("operations", of: "Store/WriteAheadLogTests").difference { line in
      for (name, action) in Life.ordinary + Life.unusual {
        try action(life)
        let operations = life.disk.takeOperations()
        try line("\(name): \(operations.isEmpty ? "nothing" : operations.joined(separator: ", "))")
        guard let found = life.recovered.take(), let log = life.log else { continue }
        let torn = found.droppedTail.map { ", torn at \($0.offset)" } ?? ""
        let mark = log.needsMark ? ", needs a mark" : ""
        try line(
          "  commit \(found.commit), tail \(found.tail.map(\.index)), \(log.sizeOnDisk) bytes\(torn)\(mark)")
      }
    }
    #expect(difference == nil)
  }
}

@Suite struct OperationFailureTests {
  @Test func `a failure of any operation is reported, stops all writes, and loses nothing that was synced`()
    throws
  {
    let intact = Life()
    for step in Life.ordinary { try step.action(intact) }

    for (place, operation) in intact.disk.takeOperations().enumerated() where !operation.hasSuffix("writes") {
      let life = Life()
      life.disk.state.withLock { $0.failure = (place, EIO) }
      var (step, thrown): (String, LogError?) = ("", nil)
      for (name, action) in Life.ordinary where thrown == nil {
        do { try action(life) } catch { (step, thrown) = (name, error as? LogError) }
      }

      try #require(thrown == .io(operation: operation, path: "memory", code: EIO))
      if let log = life.log {
        let isHarmless = step.hasPrefix("prepare") || step.hasPrefix("read")
        try #require(failures(of: log) == (isHarmless ? [nil] : [thrown]), "\(step): \(operation)")
      }
      try #require(!life.disk.list().contains { $0.hasSuffix(".tmp") })
      let synced = life.synced
      try life.open()
      try #require(life.synced >= synced, "\(step): \(operation)")
    }
  }

  @Test func `a closed log refuses everything, and a missing one is not made anew unless that is allowed`()
    throws
  {
    let life = Life()
    life.options.makesNew = false
    #expect(throws: LogError.self) { try life.open() }

    life.options.makesNew = true
    try life.open()
    try life.log?.close()

    #expect(life.log.map(failures) == [.closed])
  }

  @Test(arguments: [ENOSPC, EDQUOT])
  func `a full disk or quota is reported after one attempt, and is not final`(code: Int32) throws {
    let life = Life()
    try life.open()
    try life.write(1977)
    life.disk.state.withLock { $0 = TracedDisk.State(failure: (0, code)) }

    #expect(throws: LogError.outOfSpace(path: "memory", bytes: 3072)) { try life.write(1977) }

    #expect(life.log.map(failures) == [nil])
  }

  private func failures(of log: WriteAheadLog) -> Set<LogError?> {
    let calls: [() throws -> Void] = [
      { try log.sync() }, { try log.mark() }, { try log.prove() }, { try log.cut(through: .origin) },
      { try log.append(hardState: nil, entries: [], commit: 0) },
      { _ = try log.read(from: 1, through: 1, maxBytes: 1) },
    ]
    return Set(
      calls.map { call in
        do { try call() } catch { return error as? LogError }
        return nil
      })
  }
}
