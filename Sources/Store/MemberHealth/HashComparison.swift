/// Compares a member's hashes with those of its peers, and decides what follows from a difference.
///
/// Hashes are compared only at equal points, so lag, compaction and snapshots cause no verdict. Only a quorum of
/// voters that agree can outvote a member, and a member fences only itself.
package struct HashComparison: Sendable {
  /// The cluster as this member sees it at one tick.
  package struct View: Sendable {
    package var myself: UInt64
    package var leader: UInt64?
    package var voters: Set<UInt64>
    package var learners: Set<UInt64> = []
    package var revision: Int64 = 1
    package var compactRevision: Int64 = -1
    /// The members for which an earlier comparison has raised an alarm.
    package var fenced: Set<UInt64> = []

    package init(myself: UInt64, leader: UInt64?, voters: Set<UInt64>) {
      self.myself = myself
      self.leader = leader
      self.voters = voters
    }
  }

  package enum Action: Hashable, Sendable {
    case broadcast(HashReport)
    /// Computes `HashKV` at this revision, and passes it to `hashed`.
    case hashContent(revision: Int64)
    /// This member differs from a quorum. It follows the broadcast that tells the peers.
    case fence(at: HashPoint)
    /// Raises the alarm for a member that differs from a quorum.
    case raise(member: UInt64, at: HashPoint)
    /// The fenced member has been replaced or removed.
    case disarm(member: UInt64)
    /// No quorum agrees, so nobody's data can be trusted or moved.
    case raiseForCluster(at: HashPoint)
    /// Hashes differ, and a verdict needs more voters. It is reported once.
    case warn(at: HashPoint)
  }

  private let contentInterval: Duration
  private var history = HashHistory()
  private var reports: [UInt64: HashReport] = [:]
  /// Outvoted peers without an alarm yet. They are remembered because the peer may have been the leader, and
  /// the hashes that outvoted it age while another is elected.
  private var outvoted: [UInt64: HashPoint] = [:]
  /// The content that was last requested, and whether this member has begun to hash it.
  private var request: (point: HashPoint, isStarted: Bool)?
  private var nextRequest: Duration
  private var isHashing = false
  private var hasWarned = false

  package init(contentInterval: Duration, now: Duration) {
    self.contentInterval = contentInterval
    nextRequest = now + contentInterval
  }

  package mutating func applied(index: UInt64, hash: UInt64) {
    history.record(hash, at: .applied(index: index))
  }

  /// Ends a `hashContent` action. The result is nil if a compaction overtook the revision.
  package mutating func hashed(_ result: (point: HashPoint, hash: UInt64)?) {
    isHashing = false
    if let result { history.record(result.hash, at: result.point) }
  }

  package mutating func received(_ report: HashReport, from peer: UInt64) {
    reports[peer] = report
  }

  package mutating func tick(at now: Duration, _ view: View) -> [Action] {
    let members = view.voters.union(view.learners)
    reports = reports.filter { members.contains($0.key) }
    let isLeader = view.leader == view.myself
    var actions: [Action] = []
    let own = history.hashes
    if members.count > 1 {
      if let revision = contentToHash(at: now, view) { actions.append(.hashContent(revision: revision)) }
      actions.append(.broadcast(HashReport(hashes: own, request: isLeader ? request?.point : nil)))
    }
    var hashes = reports.mapValues(\.hashes)
    hashes[view.myself] = own
    let verdict = HashVerdict(hashes: hashes, voters: view.voters)
    if let point = verdict.outvoted[view.myself] { return actions + [.fence(at: point)] }

    outvoted.merge(verdict.outvoted) { known, _ in known }
    outvoted = outvoted.filter { members.contains($0.key) && !view.fenced.contains($0.key) }
    // An alarm that is disarmed by hand returns only with a new report.
    for member in view.fenced { reports[member] = nil }
    if let point = verdict.undecided ?? verdict.split, outvoted.isEmpty, view.fenced.isEmpty, !hasWarned {
      hasWarned = true
      actions.append(.warn(at: point))
    }
    guard isLeader else { return actions }
    actions += outvoted.sorted { $0.key < $1.key }.map { .raise(member: $0.key, at: $0.value) }
    actions += view.fenced.subtracting(members).sorted().map { .disarm(member: $0) }
    if let point = verdict.split { actions.append(.raiseForCluster(at: point)) }
    return actions
  }

  /// The leader chooses the content. Followers track its schedule, so an election does not start a scan. The
  /// same content is hashed once: an idle cluster scans nothing, but a member that restarts is compared.
  private mutating func contentToHash(at now: Duration, _ view: View) -> Int64? {
    var wanted = view.leader.flatMap { reports[$0]?.request }
    if view.leader == view.myself, now >= nextRequest {
      wanted = .content(revision: view.revision, compactRevision: view.compactRevision)
      nextRequest = now + contentInterval
    }
    if let wanted, wanted != request?.point {
      request = (wanted, false)
      nextRequest = now + contentInterval
    }
    guard case (.content(let revision, let compactRevision), false)? = request, !isHashing,
      view.revision >= revision, view.compactRevision >= compactRevision
    else { return nil }
    request?.isStarted = true
    isHashing = true
    return revision
  }
}
