internal import EtcdClient

/// An API server's one judgement of a store: which members to avoid, whether it reaches any, and whether the store
/// has an outage. Its inputs are the verdicts of pings, a serializable read of each member in every round, and a
/// linearizable read now and then.
///
/// It counts rounds, not time. Rounds run on the event loop that reads the responses, so a pause or a backlog of this
/// process is never held against a member. And a member is avoided only while another keeps passing its probes, so
/// none is when all are slow, or when the store has no quorum.
///
/// Invariant: each member has at most one probe in flight, and the store one linearizable read.
package struct StoreHealth: Sendable {
  enum ProbeResult: Equatable {
    /// 0 if the member has refused to tell it.
    case revision(Int64)
    case noLeader
    /// The member has itself concluded that it cannot serve. Nothing is gained by waiting for more probes.
    case withdrawn
    case noResponse
  }

  /// What to send.
  struct Round: Equatable {
    var probes: [Int]
    var reads: Bool
  }

  private struct Member {
    let endpoint: String
    var probe: (round: Int, floor: Int64)?
    /// That of its last response. It is not the highest ever, because a restored store has lower revisions.
    var revision: Int64 = 0
    /// The rounds between which it has passed its probes in time.
    var passing = (first: 0, last: 0)
    var status = OutageDetector.MemberStatus.responding
    var isStale = false
    var isWithdrawn = false
    var missesPings = false
  }

  static let period = Duration.milliseconds(400)
  /// A response is overdue in the third round after the last, so that one probe may fail, as in an election.
  private static let overdueRounds = 3
  /// After so many rounds a read counts as failed, though its response is still awaited.
  static let readRounds = 5
  private static let roundsBetweenReads = 3

  private var members: [Member]
  private var round = 0
  /// The last round in which a member with a leader responded, and how many rounds the last such probe took.
  private var contact = (round: 0, delay: 0)
  /// The last round in which a member that is in use was late with a probe, or lagged.
  private var lastSlowRound: Int?
  private var isReading = false
  /// The round from which a linearizable read is wanted.
  private var readDue = 0
  private var outages = OutageDetector()
  /// The cause of the store's outage, or nil if it is available or may be electing a leader.
  private(set) var outage: String?
  private var readFailure: String? = "the store has not responded yet"

  init(endpoints: [String]) { members = endpoints.map { Member(endpoint: $0) } }

  /// The store's revision as of the last round, or 0 if no member has told it.
  package var revision: Int64 { members.map(\.revision).max() ?? 0 }

  /// Whether a member that has a leader responds, however slowly.
  package var isReachable: Bool { round - contact.round < patience && !isWithdrawn }

  /// Whether all members that this server uses have withdrawn from their clients.
  package var isWithdrawn: Bool { members.allSatisfy(\.isWithdrawn) }

  /// Whether a member that is not avoided has lately lagged, or taken more than a round to respond.
  package var isSlow: Bool { lastSlowRound.map { round - $0 < Self.overdueRounds } ?? false }

  /// Why the store cannot be read, or nil if the last linearizable read has succeeded and no outage has begun since.
  package var problem: String? { outage ?? readFailure }

  private var patience: Int { Self.overdueRounds + 2 * contact.delay }

  /// For each member, why it is avoided, or nil if it is not.
  var avoidances: [AvoidanceReason?] {
    let witnessed =
      members.filter {
        round - $0.passing.last < Self.overdueRounds
          && $0.passing.last - $0.passing.first >= Self.overdueRounds && !$0.missesPings
      }.map(\.passing.last).max() ?? 0
    return members.map { member in
      if member.isWithdrawn, !isWithdrawn { return .stale }
      // Members that fail together may do so one round apart.
      if witnessed - member.passing.last > 1, round - member.passing.last >= Self.overdueRounds {
        return member.isStale ? .stale : .silent
      }
      return member.missesPings ? .silent : nil
    }
  }

  package func missesPings(_ index: Int) -> Bool { members[index].missesPings }

  /// Returns whether the member is back while its probe still hangs. TCP may then wait for seconds before it
  /// retransmits, so a new connection is faster.
  mutating func recordPings(of index: Int, areMissed: Bool) -> Bool {
    let isBack = exchange(&members[index].missesPings, with: areMissed) && !areMissed
    return isBack && members[index].probe.map { round - $0.round >= Self.overdueRounds } ?? false
  }

  mutating func beginRound() -> Round {
    round += 1
    var next = Round(probes: [], reads: !isReading && round >= readDue)
    let floor = revision
    if zip(members, avoidances).contains(where: { $1 == nil && ($0.probe != nil || $0.isStale) }) {
      lastSlowRound = round
    }
    for index in members.indices {
      if let probe = members[index].probe {
        if round - probe.round >= max(Self.readRounds, patience) { members[index].status = .silent }
      } else {
        members[index].probe = (round, floor)
        next.probes.append(index)
      }
    }
    if next.reads { isReading = true }
    if round - readDue >= Self.readRounds {
      outage = outages.readFailed(members: members.map { ($0.endpoint, $0.status) }, now: Self.period * round)
    }
    return next
  }

  mutating func record(_ result: ProbeResult, from index: Int) {
    var member = members[index]
    defer { members[index] = member }
    guard let probe = member.probe.take() else { preconditionFailure("no probe was in flight") }
    let delay = round - probe.round
    // A refused connection fails within the client's backoff, and anything later is a timeout.
    member.status = result != .noResponse ? .responding : delay <= Self.overdueRounds ? .down : .silent
    member.isWithdrawn = result == .withdrawn
    guard case .revision(let revision) = result else {
      (member.revision, member.isStale) = (0, result != .noResponse)
      return
    }
    member.revision = revision
    member.isStale = revision != 0 && revision < probe.floor
    contact = (round, delay)
    guard !member.isStale, delay < Self.overdueRounds - 1 else { return }
    member.passing = (round - member.passing.last >= Self.overdueRounds ? round : member.passing.first, round)
  }

  mutating func recordRead(failure: StoreFailure?) {
    precondition(isReading, "no read was in flight")
    isReading = false
    readFailure = failure?.cause
    switch failure {
    // A store that refuses the read, as for a missing permission, has no outage.
    case nil, .refused: break
    default: return
    }
    outages.readSucceeded()
    (outage, readDue, contact.round) = (nil, round + Self.roundsBetweenReads, round)
  }
}
