import Bytes
import Raft
import Testing
import WriteAheadLog

#if canImport(Glibc)
  import Glibc
#endif

@Suite struct `A log in a directory` {
  private func withDirectory(_ body: (String) throws -> Void) throws {
    let parent = getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
    var template = Array("\(parent)/tern-log-XXXXXX\0".utf8CString.dropLast())
    guard mkdtemp(&template) != nil else {
      Issue.record("no temporary directory")
      return
    }
    let path = String(decoding: template.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    defer {
      if let storage = try? FileStorage(path: path), let names = try? storage.list() {
        for name in names { unlink("\(path)/\(name)") }
      }
      rmdir(path)
    }
    try body(path)
  }

  private let options = LogOptions(segmentBytes: 1 << 20, batchBytes: 64 << 10)

  @Test func `is there when it is opened again`() throws {
    try withDirectory { path in
      do {
        let (log, recovered) = try WriteAheadLog.open(directory: path, options: options)
        #expect(recovered.isFresh)
        while try log.prepareSpare() {}
        for index in 1...600 {
          try log.append(
            hardState: nil, entries: [entry(LogIndex(index), .init(repeating: 3, count: 5000))],
            commit: LogIndex(index))
          if index % 50 == 0 { try log.sync() }
        }
        try log.cut(through: LogPosition(index: 400, term: 1))
        #expect(log.metrics.segments <= 2)
        try log.close()
      }
      let (log, recovered) = try WriteAheadLog.open(directory: path, options: options)
      #expect(recovered.last.index == 600)
      #expect(recovered.cut.index == 400)
      #expect(recovered.commit == 600)
      #expect(try log.read(from: 401, through: 600, maxBytes: .max)?.count == 200)
    }
  }

  /// Each read caches the blocks that the next batch overwrites. Small blocks mix direct and cached writes.
  @Test(arguments: [512, 4096])
  func `reads each batch as it was written`(blockBytes: Int) throws {
    try withDirectory { path in
      let options = LogOptions(segmentBytes: 128 << 10, blockBytes: blockBytes)
      let (log, _) = try WriteAheadLog.open(directory: path, options: options)
      for index in LogIndex(1)...40 {
        let entries = [entry(index, .init(repeating: UInt8(index), count: index % 8 < 4 ? 3500 : 4000))]
        try log.append(hardState: nil, entries: entries, commit: index)
        try log.sync()
        try #require(try log.read(from: index, through: index, maxBytes: .max) == entries)
      }
    }
  }

  @Test func `continues in a spare that is only partly zero-filled`() throws {
    try withDirectory { path in
      let options = LogOptions(segmentBytes: 3 << 20)
      let (log, _) = try WriteAheadLog.open(directory: path, options: options)
      var pieces = 0
      _ = try log.prepareSpare { _ in
        pieces += 1
        return .allocate
      }
      let entries = (LogIndex(1)...2).map { entry($0, .init(repeating: 7, count: 2 << 20)) }
      try log.append(hardState: nil, entries: entries, commit: 2)
      try log.close()

      let (_, recovered) = try WriteAheadLog.open(directory: path, options: options)

      let isIntact = recovered.tail == entries
      #expect(pieces == 1 && isIntact)
    }
  }

  @Test(arguments: [false, true])
  func `truncates a removed segment, unless it has another name`(isLinked: Bool) throws {
    try withDirectory { path in
      let options = LogOptions(segmentBytes: 4 << 20, spareSegments: 0)
      let (log, _) = try WriteAheadLog.open(directory: path, options: options)
      let storage = try FileStorage(path: path, locks: false)
      let name = try #require(try storage.list().first { $0.hasSuffix(".log") })
      let first = try storage.open(name)
      if isLinked { try #require(link("\(path)/\(name)", "\(path)/copy") == 0) }
      let entries = (LogIndex(1)...2).map { entry($0, .init(repeating: 7, count: 3 << 20)) }
      try log.append(hardState: nil, entries: entries, commit: 2)

      try log.cut(through: LogPosition(index: 1, term: 1))
      #expect(try first.count == 4 << 20 && !storage.list().contains(name))
      log.freeRemovedSpace()

      #expect(try first.count == (isLinked ? 4 << 20 : 2 << 20))
    }
  }

  @Test func `leaves the space of a spare that is too small to be freed later`() throws {
    try withDirectory { path in
      var options = LogOptions(segmentBytes: 8 << 20, spareSegments: 1)
      options.firstSegmentBytes = 1 << 20
      let (log, _) = try WriteAheadLog.open(directory: path, options: options)
      try #require(try log.prepareSpare())

      try log.append(hardState: nil, entries: [entry(1, .init(repeating: 7, count: 3 << 20))], commit: 1)
      try log.sync()

      #expect(log.holdsRemovedSpace && log.metrics.spares == 0)
      log.freeRemovedSpace()
      #expect(!log.holdsRemovedSpace)
    }
  }

  @Test func `is open once at a time`() throws {
    try withDirectory { path in
      let (log, _) = try WriteAheadLog.open(directory: path, options: options)
      #expect(throws: LogError.inUse(path: path)) {
        try WriteAheadLog.open(directory: path, options: options)
      }
      try log.close()
      let (again, _) = try WriteAheadLog.open(directory: path, options: options)
      try again.close()
    }
  }

  @Test func `is read by other threads while it is written and cut`() async throws {
    let (log, _) = try WriteAheadLog.open(storage: CrashDisk(), options: .tiny())
    let reader = Task.detached {
      var from: LogIndex = 1
      while from < 500 {
        guard let entries = try log.read(from: from, through: .max, maxBytes: 2000) else {
          from += 1
          continue
        }
        for (offset, entry) in entries.enumerated() {
          guard entry.index == from + LogIndex(offset),
            entry.payload.allSatisfy({ $0 == UInt8(entry.index & 255) })
          else {
            Issue.record("entry \(entry.index) read at \(from)")
            return
          }
        }
        from = entries.last.map { $0.index + 1 } ?? from
      }
    }
    for index in LogIndex(1)...500 {
      let payload = [UInt8](repeating: UInt8(index & 255), count: 300)
      try log.append(hardState: nil, entries: [entry(index, payload)], commit: index)
      try log.sync()
      if index % 20 == 0 { try log.cut(through: LogPosition(index: index - 8, term: 1)) }
    }
    try await reader.value
  }

  @Test func `shows an inspection what is durable, and is locked against one that asks for the lock`() throws
  {
    try withDirectory { path in
      #expect(try WriteAheadLog.inspect(directory: path) == nil)
      let (log, _) = try WriteAheadLog.open(directory: path, options: options)
      for index in LogIndex(1)...5 {
        try log.append(hardState: nil, entries: [entry(index)], commit: index)
        #expect(try WriteAheadLog.inspect(directory: path, locks: false)?.last.index == index - 1)
        try log.sync()
        #expect(throws: LogError.self) { try WriteAheadLog.inspect(directory: path) }
      }
      try log.close()
      #expect(try WriteAheadLog.inspect(directory: path)?.commit == 5)
    }
  }

  @Test func `fails an inspection if its first segment is missing`() throws {
    try withDirectory { path in
      let (log, _) = try WriteAheadLog.open(directory: path, options: .tiny())
      try log.append(hardState: nil, entries: [entry(1, zeros(5000)), entry(2, zeros(5000))], commit: 0)
      try log.close()

      try FileStorage(path: path).remove("0000000000000001.log")

      let error = #expect(throws: LogError.self) { try WriteAheadLog.inspect(directory: path) }
      #expect(error?.description.contains("entries 1 to 1 are missing") == true)
    }
  }
}
