import MemberHealth
import Testing

/// Three members, of which the first leads. Each round commits one entry.
private struct Cluster {
  var monitors = Array(repeating: ReadinessMonitor(), count: 3)
  var states: [ReadinessMonitor.Observation] = (UInt64(0)..<3).map { id in
    var state = ReadinessMonitor.Observation(myself: id)
    state.voters = (0..<3).map { ReadinessMonitor.Voter(id: $0, isConnected: true) }
    (state.leader, state.hasCaughtUp) = (0, true)
    return state
  }
  /// From and to.
  var lostPaths: Set<[Int]> = []
  var hangingLogs: Set<Int> = []
  var hangingAppliers: Set<Int> = []
  var everWithdrawn: Set<Int> = []

  init() { run(seconds: 1) }

  var verdicts: [Readiness] { monitors.map(\.readiness) }
  var withdrawn: [Int] { monitors.indices.filter { monitors[$0].isWithdrawn } }

  mutating func run(seconds: Double, each change: (inout Cluster) -> Void = { _ in }) {
    for _ in 0..<Int(seconds * 4) {
      for id in states.indices {
        states[id].lastIndex += 1
        states[id].commitIndex = states[id].lastIndex
        if !hangingAppliers.contains(id) { states[id].appliedIndex = states[id].commitIndex }
        states[id].syncWait = hangingLogs.contains(id) ? states[id].syncWait + ReadinessMonitor.period : 0
      }
      change(&self)
      for id in states.indices { monitors[id].closeRound(states[id]) }
      for from in states.indices {
        for to in states.indices where to != from && !lostPaths.contains([from, to]) {
          monitors[to].receive(monitors[from].report(to: UInt64(to)), from: UInt64(from))
        }
      }
      everWithdrawn.formUnion(withdrawn)
    }
  }
}

@Suite struct `A member's readiness` {
  private var cluster = Cluster()

  @Test(arguments: [0, 1])
  mutating func `is lost within 2 s if its log hangs, and returns with the log`(member: Int) {
    cluster.hangingLogs = [member]
    cluster.run(seconds: 1)
    #expect(cluster.verdicts == [.ready, .ready, .ready])
    cluster.run(seconds: 1)
    #expect(cluster.verdicts[member] == .logStalled && cluster.withdrawn == [member])

    cluster.hangingLogs = []
    cluster.run(seconds: 0.25)
    #expect(cluster.verdicts == [.ready, .ready, .ready] && cluster.withdrawn == [])
  }

  @Test(arguments: [true, false])
  mutating func `is known to its peers, by its reports or by their end`(isHeard: Bool) {
    #expect(cluster.monitors[0].unreadyVoters == [])

    if isHeard { cluster.hangingLogs = [2] } else { cluster.lostPaths = [[2, 0]] }
    cluster.run(seconds: 3)

    #expect(cluster.monitors[0].unreadyVoters == [2])
  }

  @Test mutating func `withdraws nobody if all logs hang, and is lost only after 10 s`() {
    cluster.hangingLogs = [0, 1, 2]
    cluster.run(seconds: 9)
    #expect(cluster.verdicts == [.ready, .ready, .ready])
    cluster.run(seconds: 20)
    #expect(cluster.verdicts == [.logStalled, .logStalled, .logStalled] && cluster.everWithdrawn == [])
  }

  @Test mutating func `withdraws nobody if all appliers are busy with one long transaction`() {
    cluster.hangingAppliers = [0, 1, 2]
    cluster.run(seconds: 12)
    #expect(cluster.verdicts == [.applierStalled, .applierStalled, .applierStalled])
    #expect(cluster.everWithdrawn == [])
  }

  @Test mutating func `is lost if its applier hangs, until it has caught up`() {
    cluster.hangingAppliers = [2]
    cluster.run(seconds: 2)
    #expect(cluster.verdicts[2] == .applierStalled && cluster.withdrawn == [2])

    cluster.run(seconds: 1) { $0.states[2].appliedIndex += 2 }
    #expect(cluster.verdicts[2] == .lagging && cluster.withdrawn == [2])
    cluster.run(seconds: 1) { $0.states[2].appliedIndex += 2 }
    #expect(cluster.verdicts[2] == .ready && cluster.withdrawn == [])
  }

  @Test(arguments: [(UInt64(3), Readiness.ready), (5, .lagging)])
  mutating func `allows an applier that advances to be 4 s behind`(seconds: UInt64, verdict: Readiness) {
    for id in 0..<3 { cluster.states[id].lastIndex += 100 }
    cluster.run(seconds: 10) { $0.states[2].appliedIndex -= 4 * seconds }
    #expect(cluster.verdicts[2] == verdict)
  }

  @Test mutating func `is lost at once with a full disk`() {
    cluster.states[1].lacksSpace = true
    cluster.monitors[1].update(cluster.states[1])
    #expect(cluster.verdicts[1] == .diskFull && cluster.withdrawn == [1])
  }

  @Test mutating func `withdraws no member once all disks are full, so that reads go on`() {
    for id in 0..<3 { cluster.states[id].lacksSpace = true }
    cluster.run(seconds: 0.5)
    #expect(cluster.verdicts == [.diskFull, .diskFull, .diskFull] && cluster.withdrawn == [])
  }

  /// The store simulator's seed 971001506.
  @Test mutating func `is lost within 2 s if its log hangs, also after its peers have waited for space`() {
    cluster.hangingLogs = [1, 2]
    cluster.run(seconds: 3) { for id in [1, 2] { $0.states[id].lacksSpace = true } }

    cluster.hangingLogs = [0]
    cluster.run(seconds: 2) { for id in [1, 2] { $0.states[id].lacksSpace = false } }

    #expect(cluster.verdicts == [.logStalled, .ready, .ready] && cluster.withdrawn == [0])
  }

  @Test(arguments: [[0, 2], [2, 0]])
  mutating func `is lost with either direction of the link to the leader`(path: [Int]) {
    cluster.lostPaths = [path]
    cluster.run(seconds: 2.5)
    #expect(cluster.verdicts == [.ready, .ready, .noLeader] && cluster.everWithdrawn == [2])
  }

  @Test mutating func `withdraws only the leader that is cut off, however long the election takes`() {
    cluster.lostPaths = [[0, 1], [1, 0], [0, 2], [2, 0]]
    cluster.run(seconds: 3)
    for id in 0..<3 { cluster.states[id].leader = nil }
    cluster.run(seconds: 20)
    #expect(cluster.verdicts == [.noLeader, .noLeader, .noLeader] && cluster.everWithdrawn == [0])
  }

  @Test mutating func `is lost if nothing commits for 10 s, but the member stays in service`() {
    cluster.run(seconds: 11) { cluster in
      for id in 0..<3 { (cluster.states[id].commitIndex, cluster.states[id].appliedIndex) = (4, 4) }
    }
    #expect(cluster.verdicts == [.noQuorum, .noQuorum, .noQuorum] && cluster.everWithdrawn == [])
  }

  @Test mutating func `lets calls wait for a short start, and sends them away from a long one`() {
    (cluster.monitors[2], cluster.states[2].hasCaughtUp) = (ReadinessMonitor(), false)
    cluster.run(seconds: 1)
    #expect(cluster.verdicts[2] == .starting && cluster.withdrawn == [])
    cluster.run(seconds: 1)
    #expect(cluster.withdrawn == [2])

    cluster.states[2].hasCaughtUp = true
    cluster.monitors[2].update(cluster.states[2])
    #expect(cluster.verdicts[2] == .ready && cluster.withdrawn == [])
  }

  @Test mutating func `withdraws no member of a cluster that starts over long links`() {
    cluster.monitors = Array(repeating: ReadinessMonitor(), count: 3)
    for id in 0..<3 { (cluster.states[id].leader, cluster.states[id].hasCaughtUp) = (nil, false) }
    cluster.lostPaths = [[0, 1], [0, 2]]
    cluster.run(seconds: 4)
    #expect(cluster.everWithdrawn == [])
  }

  @Test mutating func `outlasts a short loss of peers that have not yet reported`() {
    cluster.lostPaths = [[1, 0], [2, 0]]
    for peer in [UInt64(1), 2] { cluster.monitors[0].forget(peer) }
    cluster.states[0].voters = (0..<3).map { ReadinessMonitor.Voter(id: $0, isConnected: false) }
    cluster.run(seconds: 1)
    #expect(cluster.verdicts[0] == .ready && cluster.everWithdrawn == [])

    cluster.run(seconds: 1.5)
    #expect(cluster.verdicts[0] == .noLeader && cluster.withdrawn.contains(0))
  }

  @Test mutating func `outlasts the election of a peer that was long silent`() {
    cluster.lostPaths = [[1, 2]]
    cluster.run(seconds: 5)

    cluster.lostPaths = []
    for id in 0..<3 { cluster.states[id].leader = 1 }
    cluster.run(seconds: 2)

    #expect(cluster.verdicts == [.ready, .ready, .ready] && cluster.everWithdrawn == [])
  }

  @Test mutating func `follows Raft beside members of a release that sends no reports`() {
    cluster.lostPaths = [[0, 2], [1, 2]]
    for peer in [UInt64(0), 1] { cluster.monitors[2].forget(peer) }
    cluster.run(seconds: 20)
    #expect(cluster.verdicts[2] == .ready && !cluster.everWithdrawn.contains(2))
  }

  @Test(arguments: Readiness.allCases)
  func `travels in a status, and only its refusal counts as one`(readiness: Readiness) {
    let errors = ["memberID:1 alarm:NOSPACE"] + [readiness.statusError].compactMap { $0 }
    #expect(Readiness(statusErrors: errors, hasLeader: true) == readiness)
    #expect(Readiness.isRefusal(readiness.refusal) && !errors.contains(where: Readiness.isRefusal))
  }

  @Test func `does not take a cause that only a later release knows for readiness`() {
    #expect(Readiness(statusErrors: ["etcdserver: overheated"], hasLeader: true) == .unknown)
    #expect(Readiness(reported: "overheated") == .unknown && Readiness(reported: "") == nil)
  }

  @Test func `has a report that later releases can extend`() throws {
    let report = ProgressReport(round: 300, echo: 2, isReady: true, appliedIndex: 1 << 40, syncRounds: 7)
    #expect(try ProgressReport(decoding: report.encoded + [9]) == report)
    #expect(throws: (any Error).self) { try ProgressReport(decoding: Array(report.encoded.dropLast())) }
  }
}
