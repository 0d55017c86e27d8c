import Bytes
import Raft
import Synchronization
import Testing

@testable import WriteAheadLog

/// A log whose disk is full at times. Unlike after a crash, every result is known exactly.
@Suite struct LogAgainstModelTests {
  private var random = SplitMix64(seed: 1)
  private var model = LogModel()
  private var commit: LogIndex = 0
  private let disk = CrashDisk()
  private let options = LogOptions(
    segmentBytes: 4096, blockBytes: 512, batchBytes: 150, spareSegments: 0, seed: 1)

  @Test mutating func `reads and a recovery give what was written`() throws {
    let (log, _) = try WriteAheadLog.open(storage: disk, options: options)
    for _ in 0..<150 {
      let space = random.chance(0.4) ? 0 : Int.max
      disk.state.withLock { $0.space = space }
      for _ in 0...random.below(6) {
        do { try change(log) } catch LogError.outOfSpace where space == 0 {}
      }
      disk.state.withLock { $0.space = .max }
      // A commit hint is written only together with a record.
      model.hardState.term += 1
      try log.append(hardState: model.hardState, entries: [], commit: 0)
      try log.sync()

      let (reopened, recovered) = try WriteAheadLog.open(storage: disk.afterKill(), options: options)
      try #require(model.difference(reopened, recovered) == nil)
      try #require(
        recovered.commit == commit && recovered.tail == model.entries && recovered.droppedTail == nil)
      for reader in [log, log, reopened] { try compareRead(of: reader) }
    }
  }

  private mutating func change(_ log: WriteAheadLog) throws {
    switch random.below(16) {
    case 0, 1: try log.sync()
    case 2...4: try log.mark()
    case 5, 6:
      let position = model.entries.first { $0.index == commit }?.position ?? model.cut
      model.apply(.cut(position))
      try log.cut(through: position)
    case 7:
      commit += LogIndex(1 + random.below(8))
      let state = HardState(term: model.hardState.term + Term(random.below(2)))
      model.apply(.reset(LogPosition(index: commit, term: model.last.term + 1), state))
      try log.reset(to: model.cut, hardState: state)
    default:
      let replaced = min(model.last.index - commit, [0, 0, 1, 3][random.below(4)])
      let (first, term) = (model.last.index + 1 - replaced, model.last.term + min(replaced, 1))
      let entries = (first...first + LogIndex(random.below(4))).map {
        Entry(
          index: $0, term: term, kind: random.chance(0.3) ? .membership : .command,
          payload: .init(repeating: UInt8($0 % 256), count: 10 * random.below(3)))
      }
      if random.chance(0.3) { model.hardState.votedFor = MemberID(random.next()) }
      for entry in entries { model.apply(.entry(entry)) }
      let hint = commit + LogIndex(random.below(4))
      commit = min(hint, model.last.index)
      try log.append(hardState: model.hardState, entries: entries, commit: hint)
    }
  }

  private mutating func compareRead(of log: WriteAheadLog) throws {
    let from = model.cut.index + LogIndex(random.below(model.entries.count + 2))
    let (through, limit) = (from + LogIndex(random.below(6)), 10 * random.below(6))
    var expected = model.entries.filter { (from...through).contains($0.index) }
    while expected.count > 1, expected.flatMap(\.payload).count > limit { expected.removeLast() }

    let read = try log.read(from: from, through: through, maxBytes: limit)

    try #require(read == (from > model.cut.index ? expected : nil))
  }

  @Test func `a mark after a full disk keeps what was appended meanwhile`() throws {
    let (log, _) = try WriteAheadLog.open(storage: disk, options: options)
    disk.state.withLock { $0.space = 0 }
    try log.append(hardState: nil, entries: [entry(1, .init(repeating: 0, count: 3000))], commit: 0)
    try log.sync()
    #expect(throws: LogError.self) { try log.mark() }

    disk.state.withLock { $0.space = .max }
    try log.append(hardState: nil, entries: [entry(2)], commit: 0)
    try log.mark()

    #expect(log.durablePosition.index == 2)
  }
}
