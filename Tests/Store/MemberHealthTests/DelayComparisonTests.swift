import MemberHealth
import Testing

private let millisecond: UInt64 = 1_000_000

@Suite struct `The comparison of delays` {
  typealias Waits = [DelayComparison.Source: UInt64]

  private var members = (0..<3).map { _ in DelayComparison(now: 0) }
  private var now: UInt64 = 0
  private var leader: UInt64 = 0
  private var slow: [Set<UInt64>] = [[], [], []]
  private var transfers: [DelayComparison.Transfer] = []
  private var doTransfersSucceed = true
  private var dead: UInt64?

  /// Runs windows in which each member has these waits, in milliseconds, given the member and the leader.
  private mutating func pass(windows: Int, _ waits: (UInt64, UInt64) -> Waits) {
    for _ in 0..<windows {
      now += DelayComparison.window
      for id in 0..<UInt64(3) where id != dead {
        for (source, wait) in waits(id, leader) { members[Int(id)].record(wait * millisecond, for: source) }
        let peers = (0..<UInt64(3)).filter { $0 != id }
        let view = DelayComparison.View(leader: leader, peers: peers, successors: id == leader ? peers : [])
        let plan = members[Int(id)].closeWindow(of: id, at: now, view)
        for peer in peers { members[Int(peer)].receive(plan.report, from: id, at: now) }
        slow[Int(id)] = plan.slow
        guard let transfer = plan.transfer else { continue }
        transfers.append(transfer)
        if doTransfersSucceed { leader = transfer.target }
      }
    }
  }

  @Test(arguments: [DelayComparison.Source.timer, .sync, .apply])
  mutating func `moves leadership once from a slow member to the fastest`(source: DelayComparison.Source) {
    let waits = { (id: UInt64, _: UInt64) -> Waits in [source: [200, 10, 5][Int(id)]] }
    pass(windows: 3, waits)
    #expect(leader == 0)

    pass(windows: 1, waits)
    #expect(leader == 2)

    pass(windows: 1000, waits)
    #expect(transfers.map(\.cause) == [source])
    #expect(slow == [[0], [0], [0]])
  }

  @Test(arguments: [[200, 200, 200], [200, 60, 60], [40, 1, 1], [1, 200, 200]] as [[UInt64]])
  mutating func `moves nothing unless the leader is slow and a follower much faster`(syncs: [UInt64]) {
    pass(windows: 100) { id, _ in [.sync: syncs[Int(id)]] }

    #expect(transfers == [])
  }

  @Test mutating func `ignores stalls that pass`() {
    for _ in 0..<10 {
      pass(windows: 3) { id, _ in [.sync: id == 0 ? 900 : 1] }
      pass(windows: 1) { _, _ in [.sync: 1] }
    }

    #expect(transfers == [])
  }

  @Test mutating func `overlooks one outlier of the followers`() {
    pass(windows: 1) { _, _ in [.sync: 900] }

    pass(windows: 4) { id, _ in [.sync: id == 0 ? 200 : 1] }

    #expect(transfers.count == 1)
  }

  @Test mutating func `notices a slow disk that is seldom written`() {
    for _ in 0..<4 {
      pass(windows: 1) { id, _ in [.timer: 1, .sync: id == 0 ? 200 : 1] }
      pass(windows: 10) { _, _ in [.timer: 1] }
    }

    #expect(transfers.count == 1)
  }

  @Test(arguments: [(200, 1, 1), (20, 1, 0), (200, 200, 0)] as [(UInt64, UInt64, Int)])
  mutating func `blames the leader's network only if all its links and no others are bad`(
    secondLink: UInt64, betweenFollowers: UInt64, expected: Int
  ) {
    pass(windows: 20) { id, _ in
      if id == 0 { return [.silence(1): 200, .silence(2): secondLink] }
      return [.roundTrip(0): 200, .roundTrip(3 - id): betweenFollowers]
    }

    #expect(transfers.count == expected)
  }

  @Test mutating func `does not take distance for slowness`() {
    pass(windows: 20) { id, _ in
      if id == 0 { return [.silence(1): 20, .silence(2): 20, .roundTrip(1): 90, .roundTrip(2): 90] }
      return [.roundTrip(0): 90, .roundTrip(3 - id): 1]
    }

    #expect(transfers == [])
  }

  @Test mutating func `tries each member once a minute if leading is what makes it slow`() {
    pass(windows: 200) { id, leader in [.timer: id == leader ? 200 : 1] }

    #expect(transfers.map(\.target) == [1, 2])
  }

  @Test mutating func `leaves a member that has recovered in the lead`() {
    pass(windows: 4) { id, _ in [.sync: id == 0 ? 200 : 1] }
    pass(windows: 1) { _, _ in [.sync: 1] }

    leader = 0
    pass(windows: 20) { _, _ in [.sync: 1] }

    #expect(leader == 0)
  }

  @Test mutating func `waits two seconds after a transfer that fails`() {
    doTransfersSucceed = false

    pass(windows: 11) { id, _ in [.sync: id == 0 ? 200 : 1] }

    #expect(transfers.count == 2)
  }

  @Test mutating func `forgets the report of a dead member`() {
    pass(windows: 1) { id, _ in [.sync: id == 2 ? 1 : 200] }
    dead = 2
    pass(windows: 10) { _, _ in [:] }

    pass(windows: 10) { _, _ in [.sync: 200] }

    #expect(transfers == [])
  }

  @Test func `has reports that no other kind of report is taken for`() throws {
    let report = DelayReport(sustained: 7, longest: .max)

    #expect(try DelayReport(decoding: report.encoded + [9]) == report)
    #expect((try? DelayReport(decoding: Array(report.encoded.dropLast()))) == nil)
    #expect((try? DelayReport(decoding: HashReport().encoded)) == nil)
    #expect((try? HashReport(decoding: report.encoded)) == nil)
  }
}
