import Raft

/// Numbers the values that it is given. Two values with the same 64-bit hash count as equal.
struct Numbering<Value: Hashable> {
  private var values: [Value] = []
  private var numbers: [Int: Int32] = [:]

  subscript(number: Int32) -> Value { values[Int(number)] }

  mutating func number(of value: Value) -> Int32 {
    let hash = value.hashValue
    if let known = numbers[hash] { return known }
    numbers[hash] = Int32(values.count)
    values.append(value)
    return Int32(values.count - 1)
  }
}

/// Runs each event once on each state of a member, and remembers the result.
///
/// A million states of a cluster are combinations of a few thousand states of its members. So the search handles only
/// their numbers, and seldom has to copy, run and hash a `Raft`.
final class StepCache {
  /// An event for the member at offset `to`. `from` differs only if the event comes over the network.
  struct Delivery: Equatable {
    let event: Int32
    let from: UInt8
    let to: UInt8

    var key: UInt64 { UInt64(event) << 8 | UInt64(to) }
  }

  /// What the search needs to know of one state of a member.
  struct Summary {
    let disk: Int32
    let isInBounds: Bool
    let jobs: [(job: Delivery, worker: Worker)]
    let choices: [(choice: Delivery, cost: Budget.Kind?)]
  }

  struct Step {
    let node: Int32
    let packets: [Delivery]
    /// Nil if there is nothing to check: no fact, and no change of the disk.
    let facts: Int32?
  }

  /// The clock stands at this time, which is later than the longest timeout.
  static let now = MonotonicTime(nanoseconds: 1_000_000_000_000)

  var coverage: Set<CoveragePoint> = []
  private(set) var summaries: [Summary] = []
  private(set) var events = Numbering<Event>()
  var histories = Numbering<History>()
  private let world: SmallWorld
  private var nodes = Numbering<Node>()
  private var disks = Numbering<Disk>()
  private var facts = Numbering<[Fact]>()
  private var steps: [UInt64: Step] = [:]
  private var checks: [UInt64: Int32] = [:]

  init(world: SmallWorld) { self.world = world }

  func delivery(of event: Event, from sender: MemberID? = nil, to member: MemberID) -> Delivery {
    Delivery(
      event: events.number(of: event), from: UInt8((sender ?? member).offset), to: UInt8(member.offset))
  }

  func number(of node: consuming Node) -> Int32 {
    node.raft.resetTiming(protectsLeader: world.protectsLeader)
    let number = nodes.number(of: node)
    if number == summaries.count { summaries.append(summary(of: node)) }
    return number
  }

  private func summary(of node: Node) -> Summary {
    var choices = world.choices(at: node).map { (delivery(of: $0.event, to: node.id), Optional($0.cost)) }
    if node.isInTurn { choices.append((delivery(of: .endOfTurn, to: node.id), nil)) }
    return Summary(
      disk: disks.number(of: node.disk), isInBounds: node.raft.status.term <= world.terms,
      jobs: Worker.allCases.filter(node.hasJob).map { (delivery(of: .work($0), to: node.id), $0) },
      choices: choices)
  }

  func step(_ event: Int32, on start: Int32, endsTurn: Bool) -> Step {
    let key = UInt64(start) << 32 | UInt64(event) << 1 | (endsTurn ? 1 : 0)
    if let known = steps[key] { return known }
    var node = nodes[start]
    let effects = node.handle(events[event], endsTurn: endsTurn, at: Self.now)
    coverage.formUnion(effects.coverage)
    let end = number(of: node)
    let needsCheck = !effects.facts.isEmpty || summaries[Int(start)].disk != summaries[Int(end)].disk
    let step = Step(
      node: end, packets: effects.packets.map { delivery(of: .input($0.input), from: $0.from, to: $0.to) },
      facts: needsCheck ? facts.number(of: effects.facts) : nil)
    steps[key] = step
    return step
  }

  /// Returns the history after these facts, which the member at this offset has caused on the way to `state`.
  func record(_ new: Int32, of member: Int, in state: ClusterState) throws(Violation) -> Int32 {
    let members = 0..<world.voters + world.learners
    var key = Fingerprint()
    key.add(UInt64(state.history) << 32 | UInt64(new))
    key.add(UInt64(member))
    for at in members { key.add(UInt64(summaries[Int(state.nodes[at])].disk)) }
    if let known = checks[key.value] { return known }
    var history = histories[state.history]
    try history.record(
      facts[new], of: MemberID(offset: member),
      disks: members.map { disks[summaries[Int(state.nodes[$0])].disk] })
    let number = history == histories[state.history] ? state.history : histories.number(of: history)
    checks[key.value] = number
    return number
  }
}
