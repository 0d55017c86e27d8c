internal import Bytes
internal import Keyspace
internal import Logging
internal import MemberHealth
internal import MemberTable
internal import NIOCore
internal import Raft
internal import Reconfiguration
internal import StoreAuthorization
internal import StoreConfiguration

/// A client's change of members. `@unchecked Sendable`: once posted, it is confined to the consensus loop.
final class PendingMemberChange: @unchecked Sendable {
  typealias Completion = @Sendable (Result<MemberChangeOutcome, RequestError>) -> Void

  let change: MemberChange
  let caller: Caller
  let deadline: NIODeadline
  private let eventLoop: any EventLoop
  private var completion: Completion?

  init(
    _ change: MemberChange, by caller: Caller, deadline: NIODeadline, on eventLoop: any EventLoop,
    completion: @escaping Completion
  ) {
    self.change = change
    self.caller = caller
    self.deadline = deadline
    self.eventLoop = eventLoop
    self.completion = completion
  }

  /// Only the first call counts.
  func complete(_ result: Result<MemberChangeOutcome, RequestError>) {
    guard let completion = completion.take() else { return }
    eventLoop.execute { completion(result) }
  }
}

/// Something that waits on the consensus loop for the applied state to reach a condition.
struct Waiter {
  var deadline: NIODeadline
  var isReady: () -> Bool
  /// Called with nil when the condition holds, else with `.timedOut` or `.stopping`.
  var completion: (RequestError?) -> Void
}

/// Clients' changes of members, and other requests that need level `.v2`.
extension ConsensusLoop {
  /// A cluster that has just started needs a moment to raise its level.
  private static let levelTimeout = TimeAmount.seconds(3)

  /// Holds a command back until the level is `.v2`. The previous release could not even decode it to refuse it.
  func proposeAtLevel2(_ proposal: PendingProposal) {
    awaitLevel(until: proposal.deadline, isReady: { [self] in view.system.level > .v1 }) { [self] error in
      guard let error = error ?? submit(proposal) else { return }
      proposal.eventLoop.execute { proposal.completion(.failure(error)) }
    }
  }

  /// The request is checked against a linearizable view, so that it sees the changes made through other members.
  func start(_ request: PendingMemberChange) {
    confirmed(until: request.deadline) { [self] result in
      if case .failure(let error) = result { return request.complete(.failure(error)) }
      let hasTable = { [self] in !view.system.members.isEmpty }
      let proceed: (RequestError?) -> Void = { [self] in
        if let error = $0 { request.complete(.failure(error)) } else { awaitReports(for: request) }
      }
      if raiseLevel(for: request) {
        wait(until: request.deadline, isReady: hasTable, completion: proceed)
      } else {
        awaitLevel(until: request.deadline, isReady: hasTable, completion: proceed)
      }
      endTurn()
    }
  }

  /// A dead member holds the level down, and only level `.v2` can remove it. So the request to remove it raises
  /// the level. Returns whether that was proposed.
  private func raiseLevel(for request: PendingMemberChange) -> Bool {
    guard view.system.level == .v1, case .remove(let id) = request.change,
      (try? changeCheck.changes(for: request.change, newID: 0)) != nil
    else { return false }
    var connected = [myself: parts.maxLevel]
    for peer in peers.links.compactMap(\.peer) { connected[peer] = peers.level(of: peer) ?? .v1 }
    guard let leader = status.leader, connected[leader] != nil,
      Housekeeping.mayRaiseLevel(toRemove: MemberID(id), from: appliedMembership, connected: connected)
    else { return false }
    logger.notice(
      "switching to the new formats in order to remove a member that is down",
      metadata: ["peer": "\(name(of: MemberID(id)))"])
    propose(.setLevel(.latest), by: .system, until: request.deadline) { _ in }
    return true
  }

  /// A peer's report of its readiness may be older than the end of an election or of its start. So a change that
  /// would be refused waits for the next reports.
  private func awaitReports(for request: PendingMemberChange) {
    switch request.change {
    case .add, .remove: break
    case .promote, .update: return submit(request)
    }
    let deadline = min(request.deadline, eventLoop.now + .nanoseconds(Int64(3 * ReadinessMonitor.period)))
    let isDecided = { [self] in
      let check = changeCheck
      return check.unready.isEmpty || (try? check.changes(for: request.change, newID: 0)) != nil
    }
    wait(until: deadline, isReady: isDecided) { [self] error in
      if error == .stopping { request.complete(.failure(.stopping)) } else { submit(request) }
    }
  }

  private func submit(_ request: PendingMemberChange) {
    let changes: [MemberTableChange]
    do {
      changes = try changeCheck.changes(for: request.change, newID: newMemberID())
    } catch {
      return request.complete(.failure(.keyspace(.members(error))))
    }
    guard let own = changes.last else { return }
    for change in changes.dropLast() {
      propose(.members(change), by: request.caller, until: request.deadline) { _ in }
    }
    propose(.members(own), by: request.caller, until: request.deadline) { [self] result in
      switch result.flatMap({ $0.result.mapError(RequestError.keyspace) }) {
      case .failure(let error): request.complete(.failure(error))
      case .success: finish(request, applied: own)
      }
      endTurn()
    }
    // A removed member may be stopped as soon as the client hears of it, so Raft must no longer need its vote. If
    // it is this member, it may learn that from a peer without ever applying the entry.
    guard case .remove(let id) = own else { return }
    wait(until: request.deadline, isReady: { [self] in view.known.table.wasRemoved(id) }) { [self] error in
      request.complete(error.map { .failure($0) } ?? .success(MemberChangeOutcome(members: listedMembers)))
    }
  }

  /// Responds once the published status shows the change. It is committed, so a timeout is no failure.
  private func finish(_ request: PendingMemberChange, applied change: MemberTableChange) {
    switch change {
    case .remove: break
    case .promote(let id):
      let isVoter = { [self] in
        !appliedMembership.isJoint && appliedMembership.voters.contains(where: MemberID(id).sharesSlot)
          && view.known.table.member(holding: id)?.isLearner != true
      }
      wait(until: request.deadline, isReady: isVoter) { [self] _ in
        request.complete(.success(MemberChangeOutcome(members: listedMembers)))
      }
    default:
      let index = parts.keyspace.position.appliedIndex
      wait(until: request.deadline, isReady: { [self] in appliedIndex >= index }) { [self] _ in
        var outcome = MemberChangeOutcome(members: listedMembers)
        if case .add(let id, let peerURLs, let isLearner) = change {
          outcome.added = MemberStatus.Peer(
            id: MemberID(id), name: "", peerURLs: peerURLs, clientURLs: [], isLearner: isLearner,
            isConnected: false)
        }
        request.complete(.success(outcome))
      }
    }
  }

  /// The voters that are known not to be ready, and this member if it is not.
  var unreadyMembers: [MemberID] {
    readiness.monitor.unreadyVoters.map { MemberID($0) }
      + (readiness.monitor.readiness.isReady ? [] : [myself])
  }

  private var changeCheck: ChangeCheck {
    var check = ChangeCheck(
      table: view.known.table, listing: view.directory.listing(under: appliedMembership, myself: myself),
      connected: peers.links.compactMap(\.peer) + [myself])
    let leader = status.leader == myself ? announcement : status.leader.flatMap { peers.announcements[$0] }
    check.caughtUp = leader?.caughtUp ?? []
    check.unready = unreadyMembers
    check.isStrict = parts.configuration.checksReconfigurationStrictly
    return check
  }

  /// Returns an ID in a slot that the table has never had. It is no placeholder, because it is odd.
  private func newMemberID() -> UInt64 {
    while true {
      let id = SplitMix64.mixed(newRequestID() ^ myself.rawValue) | 1
      if view.directory.record(holding: MemberID(id)) == nil, !view.known.table.wasRemoved(id) { return id }
    }
  }

  // MARK: Waiting

  private func awaitLevel(
    until deadline: NIODeadline, isReady: @escaping () -> Bool, completion: @escaping (RequestError?) -> Void
  ) {
    let timeout = view.system.isDowngrading ? .zero : Self.levelTimeout
    wait(until: min(deadline, eventLoop.now + timeout), isReady: isReady) { [self] error in
      completion(error != .timedOut ? error : status.leader == nil ? .noLeader : .keyspace(.levelTooLow))
    }
  }

  private func wait(
    until deadline: NIODeadline, isReady: @escaping () -> Bool, completion: @escaping (RequestError?) -> Void
  ) {
    if hasStopped { return completion(.stopping) }
    if isReady() { return completion(nil) }
    waiters.append(Waiter(deadline: deadline, isReady: isReady, completion: completion))
  }

  func settleWaiters() {
    for waiter in exchange(&waiters, with: []) {
      if waiter.isReady() {
        waiter.completion(nil)
      } else if hasStopped || waiter.deadline <= eventLoop.now {
        waiter.completion(hasStopped ? .stopping : .timedOut)
      } else {
        waiters.append(waiter)
      }
    }
  }
}
