import Raft
import Testing

private let millisecond: UInt64 = 1_000_000

@Suite struct `The election timeout` {
  private var timeout = ElectionTimeout(bounds: 100 * millisecond...1000 * millisecond)

  private func time(_ seconds: Double) -> MonotonicTime {
    MonotonicTime(nanoseconds: UInt64((1000 + seconds) * 1e9))
  }

  private func milliseconds(at seconds: Double) -> UInt64 { timeout.value(at: time(seconds)) / millisecond }

  @Test mutating func `stays at its minimum on a quiet machine`() {
    timeout.recordSilence(25 * millisecond, at: time(0))
    timeout.recordLateness(5 * millisecond, at: time(0))

    #expect(milliseconds(at: 0) == 100)
  }

  @Test mutating func `follows a late timer and then fades`() {
    timeout.recordLateness(60 * millisecond, at: time(0))

    #expect([0, 29, 30, 60].map(milliseconds) == [300, 300, 150, 100])
  }

  @Test mutating func `follows the leader's silences up to its maximum`() {
    var values: [UInt64] = []
    for silence: UInt64 in [90, 250, 700] {
      timeout.recordSilence(silence * millisecond, at: time(0))
      values.append(milliseconds(at: 0))
    }

    #expect(values == [180, 500, 1000])
  }

  @Test mutating func `learns nothing from twenty outages`() {
    for round in (0..<20).map(Double.init) {
      timeout.recordTimedOutLeader(at: time(round))
      timeout.recordSilence(400 * millisecond, at: time(round + 0.3))
      timeout.recordLateness(400 * millisecond, at: time(round + 0.3))
    }

    #expect(milliseconds(at: 20) == 100)
  }

  @Test(arguments: [true, false])
  mutating func `learns nothing from outages that outlast a raised timeout`(isElectionFirst: Bool) {
    timeout.recordLateness(70 * millisecond, at: time(0))

    for now in stride(from: 2.0, to: 28, by: 2).map(time) {
      let outage = timeout.value(at: now) + 300 * millisecond
      if isElectionFirst { timeout.recordTimedOutLeader(at: now) }
      timeout.recordLateness(outage, at: now)
      if !isElectionFirst { timeout.recordTimedOutLeader(at: now) }
    }

    #expect([29, 60].map(milliseconds) == [350, 100])
  }

  @Test(arguments: [true, false])
  mutating func `remembers the stall behind a needless election for long`(isElectionFirst: Bool) {
    if isElectionFirst { timeout.recordTimedOutLeader(at: time(0)) }
    timeout.recordSilence(200 * millisecond, at: time(0.1))
    if !isElectionFirst { timeout.recordTimedOutLeader(at: time(0.2)) }

    #expect([590, 610, 1210].map(milliseconds) == [400, 200, 100])
  }

  @Test mutating func `follows the distance of voters and not their stalls`() {
    let (near, far) = (MemberID(1), MemberID(2))
    for (trip, peer) in [(1, near), (400, near), (60, far), (300, far)] as [(UInt64, MemberID)] {
      timeout.recordRoundTrip(trip * millisecond, to: peer, voters: [near, far], at: time(0))
    }
    #expect(milliseconds(at: 0) == 300)

    timeout.recordRoundTrip(millisecond, to: near, voters: [near], at: time(0))

    #expect(milliseconds(at: 0) == 100)
  }

  @Test mutating func `forgets the distance of a voter that no longer responds`() {
    let (near, far) = (MemberID(1), MemberID(2))
    timeout.recordRoundTrip(200 * millisecond, to: far, voters: [near, far], at: time(0))

    timeout.recordRoundTrip(millisecond, to: near, voters: [near, far], at: time(6))

    #expect(milliseconds(at: 6) == 100)
  }

  @Test mutating func `doubles with each failed election until there is a leader`() {
    var values: [UInt64] = []
    for _ in 0..<100 {
      timeout.recordNewTerm()
      values.append(milliseconds(at: 0))
    }
    timeout.recordLeader()

    #expect(values.prefix(5) == [100, 200, 400, 800, 1000] && values.last == 1000)
    #expect(milliseconds(at: 0) == 100)
  }

  @Test mutating func `never changes if it is fixed`() {
    timeout = ElectionTimeout(bounds: 100 * millisecond...100 * millisecond)

    timeout.recordLateness(90 * millisecond, at: time(0))
    for _ in 0..<3 { timeout.recordNewTerm() }

    #expect(milliseconds(at: 0) == 100)
    #expect(timeout.patience(at: time(0)) == 100 * millisecond)
  }
}

@Suite struct `Members with an adaptive timeout` {
  private var scenario = Scenario()

  init() {
    scenario.maxElectionTimeout = 1000 * millisecond
    play("given three members a b c", "a times out", "settle", "100 ms pass")
  }

  private mutating func play(_ lines: String...) {
    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }
  }

  private mutating func isolate(_ name: String, milliseconds: UInt64) {
    for other in scenario.names where other != name { play("cut \(name) \(other)") }
    scenario.pass(milliseconds)
    scenario.cut = []
    scenario.pass(100)
  }

  private func statuses() -> [Status] { scenario.names.map { scenario.nodes[$0]!.raft.status } }

  private func leader() throws -> String {
    try #require(scenario.nodes.first { $0.value.isUp && $0.value.raft.status.role == .leader }?.key)
  }

  @Test mutating func `sit out a first stall of the leader if their own timers were late`() {
    for name in ["b", "c"] { scenario.step(.timerLate(by: 70 * millisecond), on: name) }

    isolate("a", milliseconds: 250)

    play("then a is leader of term 1", "then b follows a in term 1")
  }

  @Test mutating func `hold one needless election and no second`() throws {
    isolate("a", milliseconds: 230)
    let after = statuses()
    #expect(after.allSatisfy { $0.term == 2 })
    play("freeze 61000 ms", "100 ms pass")

    isolate(try leader(), milliseconds: 230)

    #expect(statuses() == after)
  }

  @Test mutating func `replace twenty lost leaders without slowing down`() throws {
    for _ in 0..<20 {
      let lost = try leader()
      isolate(lost, milliseconds: 600)
      #expect(try leader() != lost)
    }

    #expect(scenario.nodes.values.allSatisfy { $0.raft.summary.electionTimeout == 100 * millisecond })
  }

  @Test(arguments: [("b", "c"), ("c", "b")], [true, false])
  mutating func `do not elect a slow member for its priority`(
    members: (slow: String, other: String), closesConnections: Bool
  ) throws {
    let slow = scenario.id(members.slow)
    for name in scenario.names {
      scenario.nodes[name]!.raft.setPriorities([slow: 100])
      scenario.nodes[name]!.raft.setSlowMembers([slow])
    }

    play("40 ms pass", "a crashes")
    if closesConnections { play("b suspects a", "c suspects a") }
    play("300 ms pass")

    #expect(try leader() == members.other)
  }
}
