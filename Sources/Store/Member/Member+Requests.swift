internal import Host
package import Keyspace
internal import Logging
package import MemberHealth
package import MemberTable
package import NIOCore
package import Raft
package import StoreAuthorization
internal import Synchronization

/// Hands the services' requests to the consensus loop and the watch feeds.
extension Member: ServingMember {
  package var identity: MemberIdentity {
    MemberIdentity(clusterID: ownID.cluster, memberID: ownID.value, name: name)
  }

  package var status: MemberStatus { loop.published.current(appliedIndex: loop.mailbox.appliedIndex) }

  package var raftStatus: Status { loop.published.status.withLock { $0.raft } }

  package var hasCaughtUp: Bool { loop.published.hasCaughtUp.load(ordering: .acquiring) }

  package var withdrawal: Readiness? { loop.published.withdrawal }

  package func checkForHang() { loop.published.checkForHang() }

  package var changeCounts: ChangeCounts { feeds.counts }

  package func propose(
    encoded bytes: [UInt8], timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<CommandOutcome, RequestError>) -> Void
  ) {
    if let withdrawal { return eventLoop.execute { completion(.failure(.withdrawn(withdrawal))) } }
    let proposal = PendingProposal(
      command: bytes, deadline: deadline(after: timeout), eventLoop: eventLoop, completion: completion)
    // A member of the previous release may be in the cluster. With authentication enabled, the level is known without
    // a lock.
    let awaitsLevel =
      !keyspace.isAuthEnabled && CommandHeader(bytes).needsLevel2 && keyspace.system.level == .v1
    guard awaitsLevel else { return loop.mailbox.submit(proposal) }
    if !loop.mailbox.post(.proposeAtLevel2(proposal)) {
      eventLoop.execute { completion(.failure(.stopping)) }
    }
  }

  package func changeMembers(
    _ change: MemberChange, by caller: Caller, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<MemberChangeOutcome, RequestError>) -> Void
  ) {
    if let withdrawal { return eventLoop.execute { completion(.failure(.withdrawn(withdrawal))) } }
    let request = PendingMemberChange(
      change: change, caller: caller, deadline: deadline(after: timeout), eventLoop: eventLoop,
      completion: completion)
    if !loop.mailbox.post(.changeMembers(request)) { eventLoop.execute { completion(.failure(.stopping)) } }
  }

  package var peerTraffic: PeerTraffic? { loop.parts.traffic }

  package func diagnostics(on eventLoop: any EventLoop) -> EventLoopFuture<MemberDiagnostics> {
    let promise = eventLoop.makePromise(of: MemberDiagnostics.self)
    if !loop.mailbox.post(.diagnostics(promise, wallClock: { Clocks.realtimeNanoseconds() })) {
      promise.fail(RequestError.stopping)
    }
    return promise.futureResult.map { [startTime] report in
      var report = report
      report.startTime = startTime
      return report
    }
  }

  package func confirmRead(
    timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    if let withdrawal { return eventLoop.execute { completion(.failure(.withdrawn(withdrawal))) } }
    loop.mailbox.submit(
      PendingRead(deadline: deadline(after: timeout), eventLoop: eventLoop, completion: completion))
  }

  package func renewLease(
    _ id: LeaseID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Int64, RequestError>) -> Void
  ) {
    ask(id, renews: true, timeout: timeout, on: eventLoop) { completion($0.map(\.granted)) }
  }

  package func leaseTimeToLive(
    _ id: LeaseID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<LeaseTime, RequestError>) -> Void
  ) {
    ask(id, renews: false, timeout: timeout, on: eventLoop, completion: completion)
  }

  private func ask(
    _ id: LeaseID, renews: Bool, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<LeaseTime, RequestError>) -> Void
  ) {
    if let withdrawal { return eventLoop.execute { completion(.failure(.withdrawn(withdrawal))) } }
    let query = PendingLeaseQuery(
      lease: id, renews: renews, deadline: deadline(after: timeout), eventLoop: eventLoop,
      completion: completion)
    if !loop.mailbox.post(.queryLease(query)) { eventLoop.execute { completion(.failure(.stopping)) } }
  }

  package func transferLeadership(
    to target: MemberID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    let transfer = PendingTransfer(
      target: target, deadline: deadline(after: timeout), eventLoop: eventLoop, completion: completion)
    if !loop.mailbox.post(.transfer(transfer)) { eventLoop.execute { completion(.failure(.stopping)) } }
  }

  package func followChanges(
    on eventLoop: any EventLoop, body: @escaping @Sendable (AppliedChanges) -> Void
  ) -> EventLoopFuture<Int64> {
    eventLoop.makeSucceededFuture(feeds.join(eventLoop: eventLoop, body: body))
  }

  package func pauseChanges(on eventLoop: any EventLoop) {
    _ = feeds.setPaused(true, on: eventLoop)
  }

  package func resumeChanges(on eventLoop: any EventLoop) -> AppliedChanges? {
    feeds.setPaused(false, on: eventLoop)
  }

  package func changePreviousWanted(by count: Int) {
    feeds.changePreviousWanted(by: count)
  }

  /// Asks for a checkpoint without waiting for one to be due.
  package func checkpointNow() {
    checkpointer.want()
  }

  /// Hands leadership over if this member has it, and returns when another leads or `timeout` has passed. The
  /// member goes on serving meanwhile.
  package func handOver(timeout: TimeAmount) async {
    await withCheckedContinuation { continuation in handOver(timeout: timeout) { continuation.resume() } }
  }

  package func handOver(timeout: TimeAmount, completion: @escaping @Sendable () -> Void) {
    let transfer = PendingTransfer(target: nil, deadline: deadline(after: timeout), eventLoop: eventLoop) {
      [logger] result in
      switch result {
      case .success: logger.info("leadership transferred")
      case .failure(.notLeader): break
      case .failure(let error): logger.warning("leadership transfer failed", metadata: ["error": "\(error)"])
      }
      completion()
    }
    if !loop.mailbox.post(.transfer(transfer)) { completion() }
  }

  private func deadline(after timeout: TimeAmount) -> NIODeadline {
    loop.eventLoop.now + timeout
  }
}
