import Bytes
import Raft
import Testing

@testable import WriteAheadLog

/// Bytes whose checksums are right, so that only the checks behind the checksums can refuse them.
@Suite struct FormatTests {
  private let header = SegmentHeader(
    logID: 1, sequence: 2, nonce: 3, segmentBytes: 2048, blockBytes: 512, firstBatch: 4, previousChecksum: 5,
    state: LogState(
      hardState: HardState(term: 6, votedFor: MemberID(7)), commit: 8, cut: LogPosition(index: 8, term: 1),
      last: LogPosition(index: 8, term: 1)))

  private func outcome(_ body: () throws -> Void) -> String {
    do { try body() } catch { return "\(error)" }
    return "accepted"
  }

  private func records(_ write: (inout BatchBuffer) -> Void) -> [UInt8] {
    var buffer = BatchBuffer()
    write(&buffer)
    let bytes = Array(buffer.bytes(0..<buffer.count))
    buffer.removeAll()
    return bytes
  }

  private func batch(_ body: [UInt8] = [], change: (inout BatchHeader) -> Void = { _ in }) -> [UInt8] {
    var batch = BatchHeader(nonce: 3, number: 4, length: body.count, bodyChecksum: 0, previousChecksum: 5)
    change(&batch)
    batch.bodyChecksum = body.withUnsafeBytes(batch.checksum)
    var bytes = [UInt8](repeating: 0, count: BatchHeader.encodedBytes)
    bytes.withUnsafeMutableBytes(batch.encode)
    return bytes + body
  }

  @Test func `a segment header decodes only if it is complete, intact and consistent`() throws {
    let bytes = header.encoded
    #expect(try SegmentHeader.decode(bytes, name: "") == header)
    for at in bytes.indices {
      var flipped = bytes
      flipped[at] ^= 1
      for other in [flipped, Array(bytes[..<at])] {
        try #require(
          outcome { _ = try SegmentHeader.decode(other, name: "") }.hasPrefix("the WAL is corrupt"))
      }
    }
    for (at, error) in [
      (12, "format version"), (40, "segment size"), (88, "commit index 9"), (96, "point 9"),
    ] {
      var changed = bytes
      changed[at] += 1
      withUnsafeBytes(of: CRC32C.sum(changed[12...])) { changed.replaceSubrange(8..<12, with: $0) }

      let text = outcome { _ = try SegmentHeader.decode(changed, name: "") }

      #expect(text.contains(error) && text.contains("corrupt") == (at != 12))
    }
  }

  @Test func `a batch header decodes only if it is complete, intact and of this segment`() {
    func decodes(_ bytes: [UInt8]) -> Bool { bytes.withUnsafeBytes { BatchHeader($0, nonce: 3) } != nil }
    var others = [batch { $0.nonce = 4 }, Array(batch().dropLast())]
    for at in 0..<BatchHeader.encodedBytes {
      others.append(batch())
      others[others.count - 1][at] ^= 1
    }

    #expect(decodes(batch()))
    #expect(others.filter(decodes) == [])
  }

  @Test func `records keep their layout, and no part of one decodes`() throws {
    func word(_ value: UInt8) -> [UInt8] { [value, 0, 0, 0, 0, 0, 0, 0] }
    let (position, vote) = (LogPosition(index: 8, term: 9), HardState(term: 9, votedFor: MemberID(7)))
    let cases: [(Record, [UInt8], [[UInt8]])] = [
      (.hardState(vote), records { $0.append(vote) }, [[1, 1], word(9), word(7)]),
      (
        .entry(position, .command, payload: 22..<23), records { $0.append(entry(8, term: 9, [6])) },
        [[2, 1, 1, 0, 0, 0], word(8), word(9), [6]]
      ),
      (.commit(8), records { $0.append(commit: 8) }, [[3], word(8)]),
      (.cut(position), records { $0.append(cut: position) }, [[4], word(8), word(9)]),
      (.reset(position), records { $0.append(reset: position) }, [[5], word(8), word(9)]),
    ]
    func decoded(_ bytes: [UInt8]) -> Record? {
      bytes.withUnsafeBytes {
        var cursor = RecordCursor($0)
        return try? cursor.next()
      }
    }

    for (record, bytes, layout) in cases {
      #expect(bytes == Array(layout.joined()) && decoded(bytes) == record)
      #expect(bytes.indices.allSatisfy { decoded(Array(bytes[..<$0])) == nil })
    }
    #expect(decoded([1, 2] + word(9) + word(7)) == nil)
  }

  @Test func `recovery takes only a batch that continues the log`() throws {
    let next = records { $0.append(entry(9)) }
    let cases: [([UInt8], String)] = [
      (batch(next), "clean at 9"), (batch(next) { $0.number = 3 }, "torn at 8"),
      (batch(records { $0.append(entry(9, .init(repeating: 1, count: 1474))) }), "clean at 9"),
      (batch(next) { $0.length = 1497 }, "torn at 8"), (batch(next) { $0.number = 5 }, "batch 4 is corrupt"),
      (batch(next) { $0.previousChecksum = 6 }, "does not follow"),
      (batch(records { $0.append(entry(8)) }), "found entry 8, expected entry 9"),
      (batch(records { $0.append(entry(10)) }), "found entry 10, expected entry 9"),
      (batch(records { $0.append(cut: LogPosition(index: 9, term: 1)) }), "beyond the last entry 8"),
      (batch(records { $0.append(cut: LogPosition(index: 7, term: 1)) }), "clean at 8"),
      (batch { $0.kind = .segmentEnd }, "0003.log, which is missing"),
      (batch { $0.kind = .proof }, "clean at 8"),
      (batch { ($0.kind, $0.number) = (.segmentEnd, 3) }, "clean at 8"),
    ]

    for (bytes, expected) in cases { #expect(try recover(bytes, header).contains(expected), "\(expected)") }
    #expect(try recover([], header, fileBytes: 2047).contains("shorter than the segment size"))
    #expect(try recover([], header, name: Segment.name(3)).contains("contains segment 2"))
  }

  @Test func `the entries of a removed segment must have been cut or replaced`() throws {
    var header = header
    header.state.append(LogPosition(index: 9, term: 1))

    #expect(
      try recover(batch(records { $0.append(entry(10)) }), header).contains("entries 9 to 9 are missing"))
    #expect(try recover(batch(records { $0.append(entry(9, term: 2)) }), header) == "clean at 9")
    #expect(try recover(batch(records { $0.append(reset: header.state.cut) }), header) == "clean at 8")
  }

  @Test func `a segment with a batch in its last block is continued without growing`() throws {
    let (disk, name) = (CrashDisk(), Segment.name(2))
    _ = try disk.create(name)
    disk.edit(name) { $0 = header.encoded + zeros(384) + batch(records { $0.append(entry(9, zeros(1474))) }) }

    try WriteAheadLog.open(storage: disk, options: .tiny()).log.close()

    #expect(disk.segments.map { disk.bytes($0).count } == [2048, 8192])
  }

  @Test func `a segment must repeat what the one before has settled`() {
    let changes: [(inout SegmentHeader) -> Void] = [
      { $0.nonce += 1 }, { $0.logID += 1 }, { $0.firstBatch += 1 }, { $0.previousChecksum += 1 },
      { $0.state.hardState.term += 1 },
    ]

    let isAccepted = changes.map { change in
      var (recovery, next) = (Recovery(header, name: ""), header)
      change(&next)
      return (try? recovery.begin(next, name: "")) != nil
    }

    #expect(isAccepted == [true, false, false, false, false])
  }

  @Test func `a reader refuses a batch that has changed since it was written`() throws {
    let run = EntryIndex.Run(first: 9, count: 1, bodyOffset: 0, segment: 2, batchOffset: 0, batchBytes: 25)
    let intact = batch(records { $0.append(entry(9)) })
    let cases: [([UInt8], String)] = [
      (intact, "accepted"), (intact.dropLast(), "invalid header"),
      (intact.dropLast() + [0], "checksum mismatch"),
      (batch(Array(intact[40...])) { $0.length = 3 }, "checksum mismatch"),
      (batch(records { $0.append(entry(8)) }), "not at its indexed position"),
    ]
    for (bytes, expected) in cases {
      let disk = CrashDisk()
      let segment = Segment(name: "a", header: header, file: try disk.create("a"))
      disk.edit("a") { $0 = bytes }
      var (count, entries) = (0, [Entry]())

      let text = outcome {
        _ = try WriteAheadLog.take(
          run, segment, from: 9, through: 9, maxBytes: 9, bytes: &count, into: &entries)
      }

      #expect(text.contains(expected))
    }
  }

  @Test func `a buffer doubles as it grows, pads with zeros, and keeps up to 8 MiB`() {
    var buffer = BatchBuffer()
    buffer.append(commit: 8)
    buffer.removeAll()
    buffer.appendZeros(9)
    buffer.append(commit: 8)
    var moves: [Int] = []

    for kibibytes in stride(from: 128, through: 8192, by: 128) {
      let address = buffer.bytes(0..<1).baseAddress
      buffer.appendZeros(kibibytes << 10 - buffer.count)
      if buffer.bytes(0..<1).baseAddress != address { moves.append(kibibytes - 128) }
    }
    let start = Array(buffer.bytes(0..<11))
    let address = buffer.bytes(0..<1).baseAddress
    buffer.removeAll()
    buffer.appendZeros(8 << 20)
    let isKept = buffer.bytes(0..<1).baseAddress == address
    buffer.appendZeros(1)
    buffer.removeAll()
    let small = buffer.bytes(0..<0).baseAddress
    buffer.appendZeros(1 << 20)
    let hadShrunk = buffer.bytes(0..<0).baseAddress != small

    #expect(moves == [256, 512, 1024, 2048, 4096] && start == [0, 0, 0, 0, 0, 0, 0, 0, 0, 3, 8])
    #expect(isKept && hadShrunk)
  }

  /// Opens a log of one segment that begins with this batch.
  private func recover(
    _ batch: [UInt8], _ header: SegmentHeader, fileBytes: Int = 2048, name: String = Segment.name(2)
  ) throws -> String {
    let disk = CrashDisk()
    _ = try disk.create(name)
    disk.edit(name) {
      $0 = .init(repeating: 0, count: fileBytes)
      $0.replaceSubrange(0..<128, with: header.encoded)
      $0.replaceSubrange(512..<512 + batch.count, with: batch)
    }
    do {
      let found = try WriteAheadLog.open(storage: disk, options: .tiny()).recovered
      return "\(found.droppedTail == nil ? "clean" : "torn") at \(found.last.index)"
    } catch {
      return "\(error)"
    }
  }
}
