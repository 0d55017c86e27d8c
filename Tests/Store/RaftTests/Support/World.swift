import Bytes
import Raft
import RaftSearch

/// The members and the rules of the exhaustive search, but with a running clock and one seed for all choices.
///
/// Time is counted in units, of which an election timeout has 100. A unit is a millisecond, or in some worlds a
/// nanosecond, where events often fall exactly on a deadline.
struct World {
  private struct Member {
    var node: Node
    var contract: ShellContract
    var isUp = true
    var pausedUntil = 0
    /// When each `Worker` finishes its job, and when Raft wants a tick.
    var diskDue = Int.max
    var applierDue = Int.max
    var tickDue = 0
  }

  let ids: [MemberID]
  let unit: UInt64
  var random: SplitMix64
  var lossPercent = 0
  /// The longest that a message, a write and a step of the state machine take.
  var delay = 1
  var diskDelay = 1
  var applierDelay = 1
  var violations: [String] = []
  private(set) var readsAnswered = 0
  /// What all members have done since the test last reset it.
  var work = (messages: 0, entriesSent: 0, entriesWritten: 0)
  private(set) var coverage: Set<CoveragePoint> = []
  private var members: [Member] = []
  private var history: History
  /// In the order of their arrival.
  private var packets: [(packet: Packet, due: Int)] = []
  private var cut: Set<[MemberID]> = []
  private var time = 1000

  init(members count: Int, voters: Int, seed: UInt64) {
    var random = SplitMix64(seed: seed)
    func oneOf<Value>(_ values: Value...) -> Value { values[random.below(values.count)] }
    let unit: UInt64 = oneOf(1, 1_000_000)
    let ids = (1...count).map { MemberID(UInt64($0)) }
    var configuration = RaftConfiguration(
      id: ids[0], heartbeatInterval: 20 * unit, idleHeartbeatDelay: oneOf(0, 20 * unit),
      electionTimeout: 100 * unit, maxElectionTimeout: oneOf(nil, 600 * unit), suspicionStagger: 5 * unit,
      diskStallTimeout: oneOf(60, 200) * unit, maxBatchDelay: oneOf(0, 5 * unit),
      maxInflightMessages: oneOf(2, 8), maxInflightBytes: oneOf(32, 4096), maxMessageBytes: oneOf(24, 160),
      maxUncommittedBytes: oneOf(64, 4096), maxEntryBytes: 8, maxCachedBytes: oneOf(144, 2304),
      priorities: oneOf([:], [ids[1]: 2, ids[2]: 1]), seed: 0)
    let initial = Membership(voters: ids.prefix(voters))
    for id in ids {
      (configuration.id, configuration.seed) = (id, random.next())
      let start = MonotonicTime(nanoseconds: 1000 * unit)
      let node = Node(configuration: configuration, initial: initial, cachedAtStart: 3, at: start)
      members.append(Member(node: node, contract: ShellContract(configuration, of: node.raft)))
    }
    (self.ids, self.unit, self.random, history) = (ids, unit, random, History(initial: initial))
  }

  subscript(id: MemberID) -> Node { members[offset(id)].node }

  var leader: MemberID? {
    ids.filter { members[offset($0)].isUp && self[$0].raft.status.role == .leader }
      .max { self[$0].raft.status.term < self[$1].raft.status.term }
  }

  func openReads(of id: MemberID) -> Int { members[offset(id)].contract.openReads }

  private func offset(_ id: MemberID) -> Int { Int(id.rawValue) - 1 }

  mutating func step(_ input: Input, on id: MemberID) { handle(.input(input), on: id) }

  mutating func handle(_ event: Event, on id: MemberID) {
    let (at, now) = (offset(id), MonotonicTime(nanoseconds: UInt64(time) * unit))
    guard members[at].isUp, violations.isEmpty else { return }
    var outputs: [Output] = []
    let effects = members[at].node.handle(event, at: now) { outputs = $0 }
    let node = members[at].node
    if let breach = members[at].contract.breach(in: outputs, of: node.raft, after: event, at: now) {
      violations.append("\(id) \(breach), after \(event)")
    }
    if !effects.facts.isEmpty {
      for case .readEnded(_, .some) in effects.facts { readsAnswered += 1 }
      do { try history.record(effects.facts, of: id, disks: members.map { $0.node.disk }) } catch {
        violations.append("\(error)")
      }
    }
    count(outputs)
    coverage.formUnion(effects.coverage)
    for packet in effects.packets { post(packet) }
    members[at].tickDue = Int((node.raft.summary.nextDeadline.nanoseconds + unit - 1) / unit)
    if members[at].diskDue == .max, node.hasJob(for: .disk) {
      members[at].diskDue = time + 1 + random.below(diskDelay)
    }
    if members[at].applierDue == .max, node.hasJob(for: .applier) {
      members[at].applierDue = time + 1 + random.below(applierDelay)
    }
  }

  private mutating func count(_ outputs: [Output]) {
    for output in outputs {
      switch output {
      case .persist(let write): work.entriesWritten += write.entries.count
      case .send(let message, _):
        work.messages += 1
        if case .append(let append) = message.content { work.entriesSent += append.entries.count }
      default: break
      }
    }
  }

  private mutating func post(_ packet: Packet) {
    if packet.to != packet.from, isCut(packet) || random.below(100) < lossPercent { return }
    let due = max(time + 1 + random.below(delay), members[offset(packet.to)].pausedUntil)
    packets.insert((packet, due), at: packets.lastIndex { $0.due <= due }.map { $0 + 1 } ?? 0)
  }

  private func isCut(_ packet: Packet) -> Bool { !cut.isEmpty && cut.contains([packet.from, packet.to]) }

  /// Lets time pass: messages arrive, workers finish, timers fire.
  mutating func run(for duration: Int) {
    let end = time + duration
    while time < end, violations.isEmpty {
      while let first = packets.first, first.due <= time {
        packets.removeFirst()
        if !isCut(first.packet) { step(first.packet.input, on: first.packet.to) }
      }
      var next = end
      for id in ids where members[offset(id)].isUp { next = min(next, work(on: id)) }
      time = max(time + 1, min(next, packets.first?.due ?? end))
    }
  }

  /// Does what is due, and returns when more will be.
  private mutating func work(on id: MemberID) -> Int {
    let at = offset(id)
    guard members[at].pausedUntil <= time else { return members[at].pausedUntil }
    if members[at].diskDue <= time {
      members[at].diskDue = .max
      if self[id].hasJob(for: .disk) { handle(.work(.disk), on: id) }
    }
    if members[at].applierDue <= time {
      members[at].applierDue = .max
      if self[id].hasJob(for: .applier) { handle(.work(.applier), on: id) }
    }
    if members[at].tickDue <= time { step(.tick, on: id) }
    return min(members[at].diskDue, members[at].applierDue, members[at].tickDue)
  }

  // MARK: Faults

  mutating func pause(_ id: MemberID, for duration: Int) { members[offset(id)].pausedUntil = time + duration }

  mutating func stallDisk(of id: MemberID, for duration: Int) {
    members[offset(id)].diskDue = time + duration
  }

  mutating func crash(_ id: MemberID) {
    guard exchange(&members[offset(id)].isUp, with: false) else { return }
    packets.removeAll { $0.packet.to == id || $0.packet.from == id }
    for other in ids where other != id { step(.connectionClosed(id), on: other) }
  }

  mutating func restart(_ id: MemberID) {
    guard !exchange(&members[offset(id)].isUp, with: true) else { return }
    handle(.restart(records: random.below(self[id].recordsInProgress + 1)), on: id)
    for other in ids where other != id && !cut.contains([id, other]) {
      step(.connectionOpened(id), on: other)
    }
  }

  mutating func isolate(_ group: Set<MemberID>) {
    for one in ids {
      for other in ids where group.contains(one) != group.contains(other) {
        cut.insert([one, other])
        if random.below(2) == 0 { step(.connectionClosed(other), on: one) }
      }
    }
  }

  mutating func heal() {
    // A set's order differs between processes, and a seed must replay.
    let was = cut.sorted { $0.lexicographicallyPrecedes($1) }
    cut = []
    for link in was { step(.connectionOpened(link[0]), on: link[1]) }
  }
}
