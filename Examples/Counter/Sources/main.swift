// Three members replicate a counter, lose their leader, and go on. The network, the disks and the clock are variables
// here. A real shell has the same structure around sockets, files and a timer.

import Raft

/// What a member has after a crash.
struct Disk {
  var hardState = HardState()
  var entries: [Entry] = []
  var commit: LogIndex = 0

  /// A real disk must sync before this returns, if `write.needsSync`.
  mutating func store(_ write: Persist) {
    hardState = write.hardState ?? hardState
    // A new leader may replace entries that were never committed.
    if let first = write.entries.first { entries = entries.prefix(Int(first.index) - 1) + write.entries }
    commit = write.commit
  }
}

struct Packet {
  var sender: MemberID
  var receiver: MemberID
  var bytes: [UInt8]
}

/// The shell around one `Raft`, with its state machine.
struct Member {
  let id: MemberID
  var raft: Raft
  private(set) var disk: Disk
  private(set) var counter = 0
  private var applied: LogIndex = 0

  /// This example takes no snapshots, so each start replays the whole log. That stays in Raft's cache too.
  init(_ id: MemberID, of membership: Membership, disk: Disk, at now: MonotonicTime) throws {
    self.id = id
    self.disk = disk
    let restored = try RestoredState(
      hardState: disk.hardState, commit: disk.commit,
      snapshot: SnapshotDescriptor(position: .origin, membership: membership), entries: disk.entries)
    let configuration = RaftConfiguration(id: id, seed: .random(in: 0 ... .max))
    raft = Raft(configuration: configuration, restoring: restored, at: now)
  }

  /// Ends a turn: performs all outputs, and returns the packets to send.
  mutating func performOutputs(at now: MonotonicTime) -> [Packet] {
    var packets: [Packet] = []
    while case let outputs = raft.takeOutputs(), !outputs.isEmpty {
      for output in outputs {
        switch output {
        case .persist(let write):
          disk.store(write)
          raft.step(.persisted(write.ticket), at: now)
        case .send(let message, let peer):
          packets.append(Packet(sender: id, receiver: peer, bytes: message.encoded))
        case .committed(let index):
          apply(through: index)
          raft.step(.applied(index), at: now)
        case .statusChanged(let status) where status.role == .leader:
          print("member \(id) leads term \(status.term)")
        case .lostEntries, .historyDiverged:
          fatalError("a disk has lost what it had stored: \(output)")
        default:
          // The others concern clients, snapshots, changes of members, and logs that outgrow the cache.
          break
        }
      }
    }
    return packets
  }

  private mutating func apply(through index: LogIndex) {
    guard let entries = raft.cachedEntries(from: applied + 1, through: index, maxBytes: .max) else {
      fatalError("a longer log would be read from disk here: see Raft.storedRange")
    }
    for entry in entries where entry.kind == .command { counter += Int(Array(entry.payload)[0]) }
    applied = index
  }
}

struct Cluster {
  let membership = Membership(voters: [MemberID(1), MemberID(2), MemberID(3)])
  /// The members that are running.
  private(set) var members: [Member] = []
  private var now = MonotonicTime(nanoseconds: 0)
  private var network: [Packet] = []
  private var lastRequest: RequestID = 0

  var leader: MemberID? { members.first { $0.raft.status.role == .leader }?.id }

  mutating func start(_ id: MemberID, from disk: Disk = Disk()) throws {
    members.append(try Member(id, of: membership, disk: disk, at: now))
    members.sort { $0.id < $1.id }
  }

  /// Only the disk survives.
  mutating func crash(_ id: MemberID) -> Disk? {
    members.firstIndex { $0.id == id }.map { members.remove(at: $0).disk }
  }

  /// A real client would wait until its entry is applied, and retry if the leader refuses or loses it.
  mutating func add(_ amount: UInt8) {
    guard let at = members.firstIndex(where: { $0.id == leader }) else { return }
    lastRequest += 1
    members[at].raft.step(.propose([Proposal(id: lastRequest, payload: [amount])]), at: now)
  }

  /// Lets time pass in steps of a millisecond. Each step is one turn of each member.
  mutating func run(until isDone: (Cluster) -> Bool) throws {
    while !isDone(self) {
      now.nanoseconds += 1_000_000
      let arriving = network
      network = []
      for at in members.indices {
        // Messages come before the tick, so that a member does not time out on a leader that has just spoken.
        for packet in arriving where packet.receiver == members[at].id {
          members[at].raft.step(.message(try Message(decoding: packet.bytes), from: packet.sender), at: now)
        }
        if now >= members[at].raft.nextDeadline { members[at].raft.step(.tick, at: now) }
        network += members[at].performOutputs(at: now)
      }
    }
  }

  mutating func awaitCounter(_ value: Int) throws {
    try run { $0.members.allSatisfy { $0.counter == value } }
    print("the counter is \(value) on members", members.map { "\($0.id)" }.joined(separator: ", "))
  }
}

var cluster = Cluster()
for id in cluster.membership.voters { try cluster.start(id) }
try cluster.run { $0.leader != nil }
cluster.add(1)
cluster.add(2)
try cluster.awaitCounter(3)

guard let lost = cluster.leader, let disk = cluster.crash(lost) else {
  fatalError("the leader has stepped down")
}
print("member \(lost) crashes")
try cluster.run { $0.leader != nil }
cluster.add(4)
try cluster.awaitCounter(7)

print("member \(lost) restarts from its disk")
try cluster.start(lost, from: disk)
try cluster.awaitCounter(7)
