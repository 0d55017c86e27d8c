import Raft
import Testing

@Suite struct `A leader's batches` {
  private var scenario = Scenario()

  /// `a` leads, and its disk finishes only when told to.
  init() {
    scenario.maxBatchDelay = 5_000_000
    scenario.maxCachedBytes = 1600
    play("given three members a b c", "a times out", "settle", "disks stall a")
  }

  private mutating func play(_ lines: String...) {
    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }
  }

  private mutating func propose(_ count: Int) {
    scenario.step(.propose((0..<count).map { Proposal(id: RequestID($0), payload: []) }), on: "a")
  }

  /// The sizes of the batches that the disk of `a` has not finished.
  private var writes: [Int] { scenario.nodes["a"]!.writes.map(\.entries.count).filter { $0 > 0 } }

  @Test(arguments: [("disk of a finishes", [2]), ("settle", [1, 2])])
  mutating func `leave at once when it is idle, and else when the last is written or committed`(
    event: String, expected: [Int]
  ) {
    for _ in 1...3 { propose(1) }
    #expect(writes == [1] && scenario.wires.count == 2)

    play(event, "settle", "then b committed 4")

    #expect(writes == expected)
  }

  @Test(arguments: [(1, 4), (2, 5), (4, 5)] as [(UInt64, UInt64)])
  mutating func `wait four times as long as the disk took for a crowded one, up to the limit`(
    diskTime: UInt64, wait: UInt64
  ) {
    let due = MonotonicTime(nanoseconds: scenario.time + wait * 1_000_000)
    propose(16)
    propose(1)

    play("\(diskTime) ms pass", "disk of a finishes")
    #expect(writes == [] && scenario.nodes["a"]!.raft.nextDeadline == due)
    play("\(wait - diskTime) ms pass", "then b committed 18")
  }

  @Test mutating func `wait for seven eighths of the clients that were busy at once`() {
    for count in [12, 4] { propose(count) }
    play("1 ms pass", "disk of a finishes", "settle")
    propose(9)
    #expect(writes == [])

    propose(1)

    #expect(writes == [14])
  }

  @Test(arguments: [(16, 20, true), (15, 2, true), (16, 2, false)])
  mutating func `leave at once after a pause or a few clients`(clients: Int, pause: Int, leaves: Bool) {
    propose(clients)
    play("1 ms pass", "disk of a finishes", "settle", "\(pause) ms pass")

    propose(1)

    #expect(writes == (leaves ? [1] : []))
  }

  @Test mutating func `do not wait for a stalled disk beyond the limit`() {
    propose(16)
    propose(1)
    play("4 ms pass", "then b committed 17", "1 ms pass", "then b committed 18")
  }

  @Test mutating func `do not wait when they are full`() {
    for count in [16, 511, 1] { propose(count) }
    #expect(writes == [16, 512])
  }

  @Test mutating func `leave before it hands over`() {
    propose(1)
    play("1999 ms pass")
    for count in [16, 1] { propose(count) }

    play("1 ms pass", "then b is leader of term 2", "then b committed 20")
  }

  @Test(arguments: [(1, 7), (0, 6)] as [(Term, LogIndex)])
  mutating func `leave out replaced entries that a late read of the disk returns`(
    firstTerm: Term, next: LogIndex
  ) {
    play("disks run a", "disks stall c")
    for _ in 1...6 {
      propose(1)
      play("settle")
    }
    let read = [(6, firstTerm), (7, 0)].map { Entry(index: $0, term: $1, kind: .command, payload: []) }

    scenario.step(.entriesLoaded(for: scenario.id("c"), from: 6, entries: read), on: "a")

    #expect(scenario.nodes["a"]!.raft.progress.map(\.next) == [8, next])
  }

  @Test(arguments: [false, true])
  mutating func `stay in memory only for a follower that lags`(lags: Bool) {
    play("disks run a")
    if lags { play("disks stall c") }
    for _ in 1...10 {
      propose(1)
      play("settle")
    }

    let isCached = ["a", "b"].map {
      scenario.nodes[$0]!.raft.cachedEntries(from: 8, through: 8, maxBytes: 1) != nil
    }
    #expect(isCached == [lags, false])
  }
}
