internal import Checkers
internal import Raft

/// What a member must know before it responds.
///
/// - ConfirmedByQuorum: a linearizable request or a renewal succeeds only after the member has heard, directly or
///   through others, what a quorum sent after the request arrived.
/// - ReadsCommitted: its response reflects all that any member had applied by then.
/// - ServesCaughtUp: every response reflects all that any member had applied when this one started. So a member's
///   revisions never go back, across a restart or the loss of its data.
///
/// Hearing is tracked by vector clocks, which travel with the bytes between members and count the simulation's events.
/// Suppose that a read reaches A at event 100, and that A responds while its clock has 90 for B and 95 for C. B and C
/// could have elected a leader since, so the rule is broken even if they have not.
final class ResponseRules {
  /// By machine, the last event of that machine from which a chain of messages has led here.
  typealias VectorClock = [UInt64]

  /// The circumstances of one call at the member.
  struct Evidence {
    var machine = 0
    var arrivalEvent: UInt64 = 0
    var arrivalTime: UInt64 = 0
    /// The cluster's revisions when the call arrived, and when the member started.
    var arrivalRevision: Int64 = 0
    var startRevision: Int64 = 0
    var clockAtResponse: VectorClock = []
  }

  private unowned let world: World
  private var clocks: [VectorClock]
  private var machines: [MemberID: Int] = [:]
  /// Each membership, with the last event in which a leader had it.
  private var memberships: [(membership: Membership, event: UInt64)] = []

  init(_ world: World, members: Int) {
    self.world = world
    clocks = Array(repeating: Array(repeating: 0, count: members), count: members)
  }

  func clock(of machine: Int) -> VectorClock {
    clocks[machine][machine] = world.timeline.eventCount
    return clocks[machine]
  }

  func received(_ clock: VectorClock, at machine: Int) {
    for other in clock.indices where clock[other] > clocks[machine][other] {
      clocks[machine][other] = clock[other]
    }
  }

  func runs(_ id: MemberID, on machine: Int) {
    machines[id] = machine
  }

  func leaderHas(_ membership: Membership) {
    if memberships.last?.membership == membership { memberships.removeLast() }
    memberships.append((membership, world.timeline.eventCount))
  }

  func check(_ request: History.Request, _ response: History.Response, _ evidence: Evidence) {
    checkCaughtUp(response.revision, evidence)
    switch (request, response.body) {
    case (.range(let range), _) where range.options.contains(.serializable): return
    case (.txn(let txn), _) where txn.isSerializable: return
    case (.leaseKeepAlive, _), (.leaseTimeToLive, _): break
    default:
      guard response.revision < evidence.arrivalRevision else { break }
      world.violated(
        "ReadsCommitted",
        "\(request) arrived at revision \(evidence.arrivalRevision), but got \(response.revision)")
    }
    let isConfirmed = memberships.reversed().prefix { $0.event >= evidence.arrivalEvent }.contains {
      $0.membership.hasQuorum { id in
        machines[id].map { evidence.clockAtResponse[$0] >= evidence.arrivalEvent } ?? false
      }
    }
    guard !isConfirmed else { return }
    world.violated(
      "ConfirmedByQuorum",
      "\(world.hosts[evidence.machine].name) served \(request) without hearing from a quorum")
  }

  func checkCaughtUp(_ revision: Int64, _ evidence: Evidence) {
    guard revision < evidence.startRevision else { return }
    let name = world.hosts[evidence.machine].name
    world.violated(
      "ServesCaughtUp", "\(name) served revision \(revision), but started after \(evidence.startRevision)")
  }
}
