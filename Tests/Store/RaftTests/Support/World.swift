import Bytes
import Raft
import RaftSearch

/// The members and the rules of the exhaustive search, but with a running clock and one seed for all choices.
struct World {
  private(set) var nodes: [MemberID: Node] = [:]
  let ids: [MemberID]
  var random: SplitMix64
  var lossPercent = 0
  var delay = 1_000_000
  var violations: [String] = []
  private(set) var readsAnswered = 0
  private var history: History
  private var packets: [(packet: Packet, due: UInt64)] = []
  private var down: Set<MemberID> = []
  private var cut: Set<[MemberID]> = []
  private var time: UInt64 = 1_000_000_000

  init(members: Int, voters: Int? = nil, seed: UInt64) {
    random = SplitMix64(seed: seed)
    ids = (1...members).map { MemberID(UInt64($0)) }
    let initial = Membership(voters: ids.prefix(voters ?? members))
    history = History(initial: initial)
    for id in ids {
      let configuration = RaftConfiguration(
        id: id, heartbeatInterval: 20_000_000, electionTimeout: 100_000_000,
        maxBatchDelay: UInt64(random.below(2)) * 5_000_000, maxInflightMessages: 4,
        maxInflightBytes: 4096, maxMessageBytes: 24, maxUncommittedBytes: 4096, maxEntryBytes: 1024,
        maxCachedBytes: 2048, seed: random.next())
      nodes[id] = Node(configuration: configuration, initial: initial, cachedAtStart: 3, at: now)
    }
  }

  private var now: MonotonicTime { MonotonicTime(nanoseconds: time) }

  var leader: MemberID? {
    ids.filter { !down.contains($0) && nodes[$0]!.raft.status.role == .leader }
      .max { nodes[$0]!.raft.status.term < nodes[$1]!.raft.status.term }
  }

  mutating func step(_ input: Input, on id: MemberID) { handle(.input(input), on: id) }

  mutating func handle(_ event: Event, on id: MemberID) {
    guard !down.contains(id), violations.isEmpty else { return }
    let effects = nodes[id]!.handle(event, at: now)
    for case .readEnded(_, .some) in effects.facts { readsAnswered += 1 }
    if !effects.facts.isEmpty {
      do { try history.record(effects.facts, of: id, disks: ids.map { nodes[$0]!.disk }) } catch {
        violations.append("\(error)")
      }
    }
    for packet in effects.packets {
      if packet.to != id, cut.contains([id, packet.to]) || random.below(100) < lossPercent { continue }
      packets.append((packet, time + 1 + UInt64(random.below(delay))))
    }
  }

  /// Lets `duration` nanoseconds pass: messages arrive, workers finish, timers fire.
  mutating func run(for duration: UInt64, diskPercent: Int = 50) {
    let end = time + duration
    while time < end {
      let due = packets.filter { $0.due <= time }.sorted { $0.due < $1.due }
      packets.removeAll { $0.due <= time }
      for (packet, _) in due where !cut.contains([packet.from, packet.to]) {
        step(packet.input, on: packet.to)
      }
      for id in ids where !down.contains(id) {
        let node = nodes[id]!
        if node.hasJob(for: .disk), random.below(100) < diskPercent {
          for _ in 0...random.below(3) where nodes[id]!.hasJob(for: .disk) { handle(.work(.disk), on: id) }
        }
        if node.hasJob(for: .applier) { handle(.work(.applier), on: id) }
        if node.raft.nextDeadline <= now { step(.tick, on: id) }
      }
      time += 500_000
    }
  }

  // MARK: Faults

  mutating func crash(_ id: MemberID) {
    guard down.insert(id).inserted else { return }
    packets.removeAll { $0.packet.to == id || $0.packet.from == id }
    for other in ids where other != id { step(.connectionClosed(id), on: other) }
  }

  mutating func restart(_ id: MemberID) {
    guard down.remove(id) != nil else { return }
    handle(.restart(records: random.below(nodes[id]!.recordsInProgress + 1)), on: id)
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
