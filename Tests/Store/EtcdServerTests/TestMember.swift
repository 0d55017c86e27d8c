import Keyspace
import Member
import MemberHealth
import NIOCore
import Raft
import Synchronization

#if canImport(Glibc)
  import Glibc
#endif

/// A member alone: it applies what is proposed at once, to a keyspace in a directory of its own.
final class TestMember: ServingMember {
  private struct State {
    var index: UInt64 = 0
    var feeds: [(loop: any EventLoop, body: @Sendable (AppliedChanges) -> Void)] = []
    var paused: Set<ObjectIdentifier> = []
    var lastChanges: AppliedChanges?
    var leader: MemberID? = MemberID(7)
    var isLeader = true
    var isLearner = false
    var hasCaughtUp = true
    var refusal: RequestError?
    var previousWanted = 0
    /// Commands that are committed, but that this member applies only once it has to.
    var backlog: [Command] = []
    /// Renewals that wait until they are let go; nil: none does.
    var heldRenewals: [@Sendable () -> Void]?
  }

  let identity = MemberIdentity(clusterID: 0xC1, memberID: MemberID(7), name: "a")
  let keyspace: Keyspace
  private let directory: String
  /// Orders commands, and the feeds with them.
  private let state = Mutex(State())

  init() throws {
    var template = Array("/tmp/tern-server-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { throw RequestError.stopping }
    directory = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    keyspace = Keyspace(store: try VersionStore.open(directory: directory))
  }

  var status: MemberStatus {
    let (index, leader) = state.withLock { ($0.index, $0.leader) }
    let role: Role = state.withLock { $0.isLearner ? .learner : $0.isLeader ? .leader : .follower }
    let peers = [7, 8].map { id in
      MemberStatus.Peer(
        id: MemberID(UInt64(id)), name: id == 7 ? "a" : "b", peerURL: "http://127.0.0.1:\(id)",
        clientURL: "http://127.0.0.1:1\(id)", isLearner: false, isConnected: true)
    }
    return MemberStatus(
      raft: Status(role: role, term: 3, leader: leader), commitIndex: index,
      appliedIndex: index, lastLogIndex: index, members: peers, leaderChanges: 1, proposalsPending: 0,
      proposalsFailed: 0, readiness: withdrawal ?? (leader == nil ? .noLeader : .ready))
  }

  /// It has withdrawn while it refuses requests for that reason.
  var withdrawal: Readiness? {
    if case .withdrawn(let cause)? = state.withLock({ $0.refusal }) { cause } else { nil }
  }

  func setLeader(_ leader: MemberID?) {
    state.withLock { state in
      state.leader = leader
      state.isLeader = leader == identity.memberID
    }
  }

  func becomeLearner() {
    state.withLock { $0.isLearner = true }
  }

  /// Answers all that is asked from now on with `error`.
  func refuse(_ error: RequestError?) {
    state.withLock { $0.refusal = error }
  }

  /// Makes the member lag behind the cluster by `commands`, until its next proposal or linearizable read.
  func lag(by commands: [Command]) {
    state.withLock { $0.backlog += commands }
  }

  var hasCaughtUp: Bool { state.withLock { $0.hasCaughtUp } }

  /// Makes it a member that has just started, and has yet to replay `commands`.
  func restart(before commands: [Command]) {
    state.withLock { ($0.hasCaughtUp, $0.backlog) = (false, commands) }
  }

  func catchUp() {
    let backlog = state.withLock { state in
      defer { state.backlog = [] }
      return state.backlog
    }
    for command in backlog { _ = apply(command) }
    state.withLock { if $0.refusal == nil { $0.hasCaughtUp = true } }
  }

  func propose(
    encoded command: [UInt8], timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<CommandOutcome, RequestError>) -> Void
  ) {
    catchUp()
    let result = Result { () throws(KeyspaceError) in try CommandCodec.decode(command) }
      .mapError(RequestError.keyspace).flatMap(apply)
    eventLoop.execute { completion(result) }
  }

  private func apply(_ command: Command) -> Result<CommandOutcome, RequestError> {
    state.withLock { state in
      if let refusal = state.refusal { return .failure(refusal) }
      do {
        state.index += 1
        let entry = CommittedEntry(index: state.index, term: 3, payload: try CommandCodec.encode(command))
        let batch = try keyspace.apply([entry], collectsPrevious: state.previousWanted > 0)
        let changes = AppliedChanges(
          changes: batch.changes.all, revision: batch.position.revision,
          compactRevision: batch.position.compactRevision)
        state.lastChanges = changes
        for feed in state.feeds where !state.paused.contains(ObjectIdentifier(feed.loop)) {
          feed.loop.execute { feed.body(changes) }
        }
        guard let outcome = batch.outcomes.first, let result = outcome.result else {
          return .failure(.stopping)
        }
        return .success(CommandOutcome(result: result, revision: outcome.revision))
      } catch {
        return .failure(.stopping)
      }
    }
  }

  private func answer<Value: Sendable>(
    on eventLoop: any EventLoop, _ value: Value,
    _ completion: @escaping @Sendable (Result<Value, RequestError>) -> Void
  ) {
    let refusal = state.withLock { $0.refusal }
    eventLoop.execute { completion(refusal.map { .failure($0) } ?? .success(value)) }
  }

  func confirmRead(
    timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    catchUp()
    answer(on: eventLoop, (), completion)
  }

  func renewLease(
    _ id: LeaseID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Int64, RequestError>) -> Void
  ) {
    guard let lease = try? keyspace.lease(id) else {
      return eventLoop.execute { completion(.failure(.keyspace(.leaseNotFound))) }
    }
    let isHeld = state.withLock { state in
      guard state.heldRenewals != nil else { return false }
      state.heldRenewals?.append { eventLoop.execute { completion(.success(lease.ttl)) } }
      return true
    }
    if !isHeld { answer(on: eventLoop, lease.ttl, completion) }
  }

  func holdRenewals() {
    state.withLock { $0.heldRenewals = [] }
  }

  func letRenewalsGo() {
    let held = state.withLock { state in
      defer { state.heldRenewals = nil }
      return state.heldRenewals ?? []
    }
    for answer in held { answer() }
  }

  func leaseTimeToLive(
    _ id: LeaseID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<LeaseTime, RequestError>) -> Void
  ) {
    guard let lease = try? keyspace.lease(id) else {
      return eventLoop.execute { completion(.failure(.keyspace(.leaseNotFound))) }
    }
    answer(on: eventLoop, LeaseTime(remaining: lease.ttl, granted: lease.ttl), completion)
  }

  func transferLeadership(
    to target: MemberID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    setLeader(target)
    answer(on: eventLoop, (), completion)
  }

  func followChanges(
    on eventLoop: any EventLoop, body: @escaping @Sendable (AppliedChanges) -> Void
  ) -> EventLoopFuture<Int64> {
    let revision = state.withLock { state in
      state.feeds.append((eventLoop, body))
      return keyspace.position.revision
    }
    return eventLoop.makeSucceededFuture(revision)
  }

  func pauseChanges(on eventLoop: any EventLoop) {
    state.withLock { _ = $0.paused.insert(ObjectIdentifier(eventLoop)) }
  }

  /// The last batch arrives after this, as one may that was on its way when the feed paused.
  func resumeChanges(on eventLoop: any EventLoop) -> AppliedChanges? {
    state.withLock { state in
      state.paused.remove(ObjectIdentifier(eventLoop))
      guard let last = state.lastChanges else { return nil }
      for feed in state.feeds where feed.loop === eventLoop { eventLoop.execute { feed.body(last) } }
      return AppliedChanges(changes: [], revision: last.revision, compactRevision: last.compactRevision)
    }
  }

  func changePreviousWanted(by count: Int) {
    state.withLock { $0.previousWanted += count }
  }
}
