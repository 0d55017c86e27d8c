import Raft
import Testing

@Suite struct `Members on a slow link` {
  private var scenario = Scenario()

  init() { play("given three members a b c", "a times out", "settle") }

  private mutating func play(_ lines: String...) {
    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }
  }

  @Test mutating func `keep a leader for as long as parts of its append arrive`() {
    scenario.cut = [["a", "b"], ["a", "c"]]

    for _ in 0..<30 {
      for name in ["b", "c"] { scenario.step(.receiving(from: scenario.id("a")), on: name) }
      scenario.pass(30)
    }

    play(
      "then a is leader of term 1", "then b follows a in term 1", "400 ms pass",
      "then a is follower of term 2")
  }

  @Test mutating func `repeat a probe without its entries`() {
    play("a proposes x", "drop all", "a reaches b", "drop all")

    let response = Message(
      term: 1, content: .heartbeatResponse(HeartbeatResponse(agreed: 0, sent: 0, round: 0)))
    scenario.step(.message(response, from: scenario.id("b")), on: "a")

    let sizes = scenario.wires.compactMap { wire -> Int? in
      if case .append(let append) = wire.message.content { append.entries.count } else { nil }
    }
    #expect(sizes == [0])
    play("settle", "then b applied x")
  }

  @Test mutating func `confirm a read by a heartbeat that overtakes an append`() {
    play("a proposes x", "a reads r")

    scenario.wires = scenario.wires.compactMap { wire in
      wire.message.overtakingCopy.map { Scenario.Wire(from: wire.from, to: wire.to, message: $0) }
    }

    play("settle", "then read r is ready at 1", "then a sends b by replicate", "then b ends at 1")
  }

  @Test(arguments: [(1, false, true), (30, true, true), (30, false, false)])
  mutating func `wait longer for a stopped leader only within a slow frame`(
    gap: UInt64, isComplete: Bool, isReplaced: Bool
  ) {
    scenario = Scenario()
    scenario.maxElectionTimeout = 1_000_000_000
    play("given three members a b c", "a times out", "settle", "cut a b", "cut a c")

    for part in 1...5 {
      play("\(gap) ms pass")
      let input = Input.receiving(from: scenario.id("a"), isLast: isComplete && part == 5)
      for name in ["b", "c"] { scenario.step(input, on: name) }
    }
    play("200 ms pass")

    #expect(scenario.nodes["b"]?.raft.status.term == (isReplaced ? 2 : 1))
    play("400 ms pass")
    #expect(scenario.nodes["b"]?.raft.status.term == 2)
  }
}
