import EtcdClient
import HTTP2
import NIOCore
import NIOPosix
import Testing

@testable import KubeStorage

@Suite struct StoreHealthTests {
  private var health = StoreHealth(endpoints: ["a", "b", "c"])
  private var round: Int64 = 0
  /// The rounds that each member's probes take, and that a linearizable read takes.
  private var delays: [Int64] = [0, 0, 0]
  private var readDelay: Int64 = 0
  private var probes: [Int: Int64] = [:]
  private var read: Int64?
  private var readFailure: StoreFailure?

  /// Returns the states at the start and at the end of each round. `respond` gets the member and the round.
  @discardableResult
  private mutating func run(
    _ rounds: Int, _ respond: (Int, Int64) -> StoreHealth.ProbeResult = { .revision($1) }
  ) -> [StoreHealth] {
    var states: [StoreHealth] = []
    for _ in 0..<rounds {
      round += 1
      let next = health.beginRound()
      states.append(health)
      for member in next.probes { #expect(probes.updateValue(round, forKey: member) == nil) }
      if next.reads { read = round }
      for (member, start) in probes.sorted(by: <) where round - start >= delays[member] {
        probes[member] = nil
        health.record(respond(member, round), from: member)
      }
      if let start = read, round - start >= readDelay {
        read = nil
        health.recordRead(failure: readFailure)
      }
      states.append(health)
    }
    return states
  }

  private func avoidsNone(_ states: [StoreHealth]) -> Bool {
    states.allSatisfy { $0.avoidances == [nil, nil, nil] }
  }

  @Test mutating func `a member that has withdrawn is avoided at once, and the store is lost with the last`()
  {
    run(5)

    run(1) { $0 == 1 ? .withdrawn : .revision($1) }
    #expect(health.avoidances == [nil, .stale, nil] && health.isReachable)
    run(1) { _, _ in .withdrawn }
    #expect(health.isWithdrawn && !health.isReachable)
    run(1)
    #expect(avoidsNone([health]) && health.isReachable)
  }

  @Test(
    arguments: [(.noResponse, .silent), (.noLeader, .stale), (.revision(1), .stale)]
      as [(StoreHealth.ProbeResult, AvoidanceReason)])
  mutating func `a member that fails or lags is avoided from the third round until it passes`(
    result: StoreHealth.ProbeResult, reason: AvoidanceReason
  ) {
    let early = run(5) + run(2) { $0 == 1 ? result : .revision($1) }
    let later = run(20) { $0 == 1 ? result : .revision($1) }
    run(1)

    #expect(avoidsNone(early + [health]))
    #expect(later.allSatisfy { $0.avoidances == [nil, reason, nil] && $0.isReachable })
  }

  @Test(arguments: [0, 1] as [Int64])
  mutating func `a member that is much slower than the others stays avoided`(others: Int64) {
    delays = [others, others, 4]
    run(5)

    let states = run(30)

    #expect(states.allSatisfy { $0.avoidances == [nil, nil, .silent] })
  }

  @Test(arguments: [1, 2, 5, 20] as [Int64])
  mutating func `a store that is slow all over is reachable, and has no outage`(delay: Int64) {
    (delays, readDelay) = ([delay, delay, delay], 2 * delay)
    run(Int(delay) + 1)

    let states = run(300)

    #expect(avoidsNone(states) && states.allSatisfy { $0.isReachable && $0.outage == nil })
  }

  @Test(
    arguments: [([0, 0, 0], false), ([0, 0, 9], false), ([1, 1, 1], true), ([0, 0, 1], true)]
      as [([Int64], Bool)])
  mutating func `a store is slow while a member that is in use is late`(delays: [Int64], isSlow: Bool) {
    self.delays = delays
    run(10)

    let states = run(20)

    #expect(states.allSatisfy { $0.isSlow == isSlow })
  }

  @Test mutating func `a store without a quorum has an outage until a read succeeds`() {
    readDelay = .max

    let states = run(15) { member, _ in member == 0 ? .noLeader : .noResponse }
    readDelay = 0
    run(1)

    #expect(avoidsNone(states) && states[20].outage == nil && !states[20].isReachable)
    #expect(states.last?.outage?.contains("cannot be reached (b, c)") == true)
    #expect(health.outage == nil && health.isReachable)
  }

  @Test mutating func `a store has a problem until it is read, and while it refuses reads`() {
    let first = run(1)
    readFailure = .refused("permission denied")

    run(100)

    #expect(first.map { $0.problem == nil } == [false, true])
    #expect(health.problem == "permission denied" && health.outage == nil)
  }

  @Test func `a member's failure is told from its connection's, whatever the words`() async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.any()
    let socket = try await ServerBootstrap(group: loop).bind(host: "127.0.0.1", port: 0).get()
    let port = try #require(socket.localAddress?.port)
    try await socket.close()

    let refusal = await #expect(throws: GRPCStatus.self) {
      try await GRPCClientConnector.connect(host: "127.0.0.1", port: port, on: loop).map { _ in }.get()
    }

    let results = [try #require(refusal), GRPCStatus(.unavailable, "a proxy has found no leader")].map {
      StoreHealth.ProbeResult(.failure(CallFailure($0, isSurelyUndone: true)))
    }
    #expect(results == [.noResponse, .noLeader])
  }

  @Test mutating func `members that come back one by one after an outage are not avoided`() {
    let states = run(30) { member, round in round > 10 + Int64(member) ? .revision(round) : .noLeader }

    #expect(avoidsNone(states))
  }

  @Test mutating func `neither a restore nor a hidden revision is taken for a lag`() {
    let states = run(20) { member, round in .revision(member == 0 ? 0 : round < 10 ? 1000 : round) }

    #expect(avoidsNone(states) && health.revision == 20)
  }

  @Test mutating func `missed pings count at once, and their return replaces a probe that hangs`() {
    _ = health.recordPings(of: 0, areMissed: true)
    #expect(health.avoidances == [.silent, nil, nil])
    delays[0] = .max
    run(5)

    let reconnects = health.recordPings(of: 0, areMissed: false)

    #expect(reconnects)
  }

  @Test func `a timeout is no response, and a refusal hides only the revision`() {
    let results = [GRPCStatus(.deadlineExceeded), GRPCStatus(.permissionDenied)].map {
      StoreHealth.ProbeResult(.failure(CallFailure($0, isSurelyUndone: false)))
    }

    #expect(results == [.noResponse, .revision(0)])
  }

  /// Runs rounds until `condition` holds at the end of one, and returns how many that took.
  private mutating func rounds(
    until condition: (StoreHealth) -> Bool,
    _ respond: (Int, Int64) -> StoreHealth.ProbeResult = { .revision($1) }
  ) -> Int? {
    (1...150).first { _ in run(1, respond).last.map(condition) == true }
  }

  @Test(
    arguments: [(3, .noResponse, 13), (4, .noResponse, 43), (.max, .noResponse, 43), (0, .noLeader, 118)]
      as [(Int64, StoreHealth.ProbeResult, Int)])
  mutating func `an outage begins sooner if members are down than if they are silent or electing`(
    delay: Int64, result: StoreHealth.ProbeResult, expected: Int
  ) {
    (delays, readFailure) = ([delay, delay, delay], .unavailable("down"))
    let first = rounds(until: { $0.outage != nil }) { _, _ in result }

    // A successful read starts the count again, from when the next one is due.
    readFailure = nil
    run(1) { _, _ in result }
    readFailure = .unavailable("down")
    let second = rounds(until: { $0.outage != nil }) { _, _ in result }

    #expect(first == expected && second == expected + 3)
  }

  @Test(arguments: [(0, 3, 6), (2, 7, 8)] as [(Int64, Int, Int)])
  mutating func `members that were slow get more time before they count as unreachable and silent`(
    delay: Int64, unreachable: Int, silent: Int
  ) {
    (delays, readDelay) = ([delay, delay, delay], .max)
    run(45)
    delays = [.max, .max, .max]

    let counts = [rounds(until: { !$0.isReachable }), rounds(until: { $0.outage != nil })]

    #expect(counts == [unreachable, silent - unreachable])
  }

  @Test mutating func `a member's lag makes the store slow for three rounds`() {
    run(5)
    run(1) { .revision($0 == 0 ? 1 : $1) }

    let counts = [rounds(until: \.isSlow), rounds(until: { !$0.isSlow })]

    #expect(counts == [1, 3])
  }

  @Test mutating func `a member is avoided only while another keeps passing its probes and pings`() {
    delays = [0, .max, 2]
    let begins = rounds(until: { $0.avoidances[1] != nil })
    run(9)
    #expect(begins == 3 && health.avoidances == [nil, .silent, .silent])
    _ = health.recordPings(of: 0, areMissed: true)
    #expect(health.avoidances == [.silent, nil, nil])
    _ = health.recordPings(of: 0, areMissed: false)

    run(2) { _, _ in .noLeader }
    let again = rounds(until: { $0.avoidances[1] != nil })
    let ends = rounds(until: { $0.avoidances[1] == nil }) { _, _ in .noLeader }

    #expect(again == 4 && ends == 3)
  }

  @Test(arguments: [(1, false), (2, true)] as [(Int64, Bool)])
  mutating func `members that fail one round apart fail together`(gap: Int64, isAvoided: Bool) {
    let states = run(20) { member, round in round > (member == 0 ? 10 : 10 + gap) ? .noLeader : .revision(7) }

    #expect(avoidsNone(states) != isAvoided)
  }

  @Test(arguments: [3, 4]) mutating func `only the return of pings replaces a probe, and only an overdue one`(
    age: Int
  ) {
    delays[0] = .max
    run(age)

    let reconnects = [false, true, true, false].map { health.recordPings(of: 0, areMissed: $0) }

    #expect(reconnects == [false, false, false, age == 4])
  }

  @Test mutating func `a second member that begins to fail does not shield the first`() {
    run(13) { member, round in member < 2 && round > 10 + Int64(member) ? .noLeader : .revision(7) }

    #expect(health.avoidances == [.stale, nil, nil])
  }
}
