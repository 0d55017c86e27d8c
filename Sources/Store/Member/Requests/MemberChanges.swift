internal import Bytes
internal import Keyspace
internal import Logging
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreAuthorization

struct PendingMemberChange: Sendable {
  var change: MemberChange
  var caller: Caller
  var deadline: NIODeadline
  var eventLoop: any EventLoop
  var completion: @Sendable (Result<MemberChangeOutcome, RequestError>) -> Void
}

/// Takes clients' changes of members through their stages, from a linearizable read to the change's effect.
///
/// Invariant: a change is checked against a view that includes all changes that were complete when it was requested.
struct MemberChanges {
  /// What `ClusterMembership` knows, as it was last published.
  struct Observation {
    var check: ChangeCheck
    var members: [MemberStatus.Peer]
    var directory: MemberDirectory
    /// Whether the applied state has a member table. `check.table` may be newer, and come from a peer.
    var hasTable: Bool
    var appliedMembership: Membership
    /// The highest level of this member and of each connected one.
    var levels: [MemberID: FeatureLevel]
  }

  private enum Stage {
    case reading
    case confirmed
    case awaitingTable(until: NIODeadline, isRaisingLevel: Bool)
    case awaitingReports(until: NIODeadline)
    case proposed(MemberTableChange)
    case applied(MemberTableChange, by: LogIndex)
  }

  private enum Step {
    case wait
    case enter(Stage)
    case end(Result<MemberChangeOutcome, RequestError>)
  }

  private struct Change {
    let id: RequestID
    let request: PendingMemberChange
    var stage = Stage.reading
  }

  private static let reportsTimeout = ReadinessTracker.period * 3

  private var changes: [Change] = []
  /// The members as of the last observation.
  private var members: [MemberStatus.Peer] = []
  /// Whether anything has happened that may let a change go on.
  private(set) var isDue = false

  var isEmpty: Bool { changes.isEmpty }

  mutating func markDue() { isDue = !changes.isEmpty }

  mutating func start(
    _ request: PendingMemberChange, _ reads: inout PendingReads, _ context: inout RequestContext
  ) {
    let id = context.newID()
    changes.append(Change(id: id, request: request))
    reads.add(OwnRead(deadline: request.deadline, purpose: .memberChange(id)))
  }

  mutating func readEnded(_ id: RequestID, error: RequestError?, _ context: inout RequestContext) {
    take(error.map { .end(.failure($0)) } ?? .enter(.confirmed), for: id, &context)
    markDue()
  }

  mutating func proposalEnded(
    _ id: RequestID, error: RequestError?, appliedIndex: LogIndex, _ context: inout RequestContext
  ) {
    guard case .proposed(let change)? = changes.first(where: { $0.id == id })?.stage else { return }
    take(error.map { .end(.failure($0)) } ?? .enter(.applied(change, by: appliedIndex)), for: id, &context)
    markDue()
  }

  /// Takes each change as far as it can go.
  mutating func advance(_ seen: Observation, at now: NIODeadline, _ context: inout RequestContext) {
    (members, isDue) = (seen.members, false)
    for id in changes.map(\.id) {
      while let change = changes.first(where: { $0.id == id }) {
        let step = nextStep(of: change, seen, at: now, &context)
        if case .wait = step { break }
        take(step, for: id, &context)
      }
    }
  }

  mutating func failAll(_ error: RequestError, _ context: inout RequestContext) {
    for change in exchange(&changes, with: []) {
      var result = Result<MemberChangeOutcome, RequestError>.failure(error)
      if case .applied(let applied, _) = change.stage, applied.removedID == nil {
        result = outcome(of: applied)
      }
      context.responses.append(.memberChange(change.request, result))
    }
    isDue = false
  }

  private mutating func take(_ step: Step, for id: RequestID, _ context: inout RequestContext) {
    guard let at = changes.firstIndex(where: { $0.id == id }) else { return }
    switch step {
    case .wait: break
    case .enter(let stage): changes[at].stage = stage
    case .end(let result): context.responses.append(.memberChange(changes.remove(at: at).request, result))
    }
  }

  private func nextStep(
    of change: Change, _ seen: Observation, at now: NIODeadline, _ context: inout RequestContext
  ) -> Step {
    let request = change.request
    switch change.stage {
    case .reading: return .wait
    case .confirmed:
      let raises = raiseLevel(for: request, seen, &context)
      let deadline = raises ? request.deadline : context.levelDeadline(within: request.deadline, at: now)
      return .enter(.awaitingTable(until: deadline, isRaisingLevel: raises))
    case .awaitingTable(let deadline, let isRaisingLevel):
      if seen.hasTable {
        return .enter(.awaitingReports(until: min(request.deadline, now + Self.reportsTimeout)))
      }
      return now < deadline ? .wait : .end(.failure(isRaisingLevel ? .timedOut : context.levelError))
    case .awaitingReports(let deadline):
      return now < deadline && needsNewReports(request.change, seen) ? .wait : propose(change, seen, &context)
    case .proposed(.remove(let id)), .applied(.remove(let id), _):
      // A removed member may be stopped as soon as the client hears of it, so Raft must no longer need its vote. If it
      // is this member, it may learn that from a peer without ever applying the entry.
      if seen.check.table.wasRemoved(id) { return .end(.success(MemberChangeOutcome(members: members))) }
      return now < request.deadline ? .wait : .end(.failure(.timedOut))
    case .proposed: return .wait
    case .applied(let applied, let index):
      // The response waits until the published status shows the change. It is committed, so a timeout is no failure.
      var isShown = context.applied.index >= index
      if case .promote(let id) = applied { isShown = isVoter(id, seen) }
      return isShown || now >= request.deadline ? .end(outcome(of: applied)) : .wait
    }
  }

  /// A dead member holds the level down, and only level `.v2` can remove it. So the request to remove it raises
  /// the level. Returns whether that was proposed.
  private func raiseLevel(
    for request: PendingMemberChange, _ seen: Observation, _ context: inout RequestContext
  ) -> Bool {
    guard context.level == .v1, case .remove(let id) = request.change,
      (try? seen.check.changes(for: request.change, newID: 0)) != nil,
      let leader = context.status.leader, seen.levels[leader] != nil,
      Housekeeping.mayRaiseLevel(toRemove: MemberID(id), from: seen.appliedMembership, connected: seen.levels)
    else { return false }
    context.outputs += [
      .log(
        .notice(
          "switching to the new formats in order to remove a member that is down",
          metadata: ["peer": "\(seen.directory.name(of: MemberID(id)))"])),
      .propose(.setLevel(.latest), by: .system, until: request.deadline, nil),
    ]
    return true
  }

  /// A peer's report of its readiness may be older than the end of an election or of its start. So a change that
  /// would be refused waits for the next reports.
  private func needsNewReports(_ change: MemberChange, _ seen: Observation) -> Bool {
    switch change {
    case .add, .remove: !seen.check.unready.isEmpty && (try? seen.check.changes(for: change, newID: 0)) == nil
    case .promote, .update: false
    }
  }

  private func propose(_ change: Change, _ seen: Observation, _ context: inout RequestContext) -> Step {
    let request = change.request
    var commands: [MemberTableChange]
    do {
      commands = try seen.check.changes(for: request.change, newID: newMemberID(seen, &context))
    } catch {
      return .end(.failure(.keyspace(.members(error))))
    }
    let own = commands.removeLast()
    context.outputs += commands.map {
      .propose(.members($0), by: request.caller, until: request.deadline, nil)
    }
    context.outputs.append(
      .propose(.members(own), by: request.caller, until: request.deadline, .memberChange(change.id)))
    return .enter(.proposed(own))
  }

  /// Returns an ID in a slot that the table has never had. It is no placeholder, because it is odd.
  private func newMemberID(_ seen: Observation, _ context: inout RequestContext) -> UInt64 {
    while true {
      let id = SplitMix64.mixed(context.newID() ^ context.myself.rawValue) | 1
      if seen.directory.record(holding: MemberID(id)) == nil, !seen.check.table.wasRemoved(id) { return id }
    }
  }

  private func isVoter(_ id: UInt64, _ seen: Observation) -> Bool {
    !seen.appliedMembership.isJoint && seen.appliedMembership.voters.contains(where: MemberID(id).sharesSlot)
      && seen.check.table.member(holding: id)?.isLearner != true
  }

  private func outcome(of change: MemberTableChange) -> Result<MemberChangeOutcome, RequestError> {
    guard case .add(let id, let peerURLs, let isLearner) = change else {
      return .success(MemberChangeOutcome(members: members))
    }
    let added = MemberStatus.Peer(
      id: MemberID(id), name: "", peerURLs: peerURLs, clientURLs: [], isLearner: isLearner, isConnected: false
    )
    return .success(MemberChangeOutcome(members: members, added: added))
  }
}

extension MemberTableChange {
  fileprivate var removedID: UInt64? {
    if case .remove(let id) = self { id } else { nil }
  }
}
