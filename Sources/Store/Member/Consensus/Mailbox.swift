internal import Keyspace
internal import MemberHealth
internal import NIOCore
internal import Raft
internal import StoreAuthorization
internal import Synchronization

/// The way into the consensus loop from other threads, and the way back to their clients. It locks the `Inbox`, and does
/// what that asks for.
///
/// `@unchecked Sendable`: `onWake` and `awaitsApply` are confined to `eventLoop`.
final class Mailbox: @unchecked Sendable {
  /// Called on the event loop when there is something to take.
  var onWake: (() -> Void)?
  private let eventLoop: any EventLoop
  private let maxCommandBytes: Int
  private let inbox = Mutex(Inbox())
  /// The value last passed to `Inbox.setAwaitsApply`.
  private var awaitsApply = false

  init(eventLoop: any EventLoop, maxCommandBytes: Int) {
    self.eventLoop = eventLoop
    self.maxCommandBytes = maxCommandBytes
  }

  // MARK: Any thread

  var appliedIndex: LogIndex { inbox.withLock { $0.appliedIndex } }
  var size: QueueSize { inbox.withLock { $0.size } }
  var isIdle: Bool { inbox.withLock { $0.isIdle } }

  /// Returns false if the loop has stopped and will not see the event.
  @discardableResult
  func post(_ event: LoopEvent) -> Bool {
    guard let action = inbox.withLock({ $0.add(event) }) else { return false }
    perform(action, for: eventLoop)
    return true
  }

  /// A proposal that is refused at once is completed too.
  func submit(_ proposal: PendingProposal) {
    let added =
      proposal.size <= maxCommandBytes
      ? inbox.withLock { $0.add(proposal) }
      : .failure(.tooLarge(bytes: proposal.size, limit: maxCommandBytes))
    switch added {
    case .success(let action): perform(action, for: proposal.eventLoop)
    case .failure(let refusal): proposal.eventLoop.execute { proposal.completion(.failure(refusal)) }
    }
  }

  func submit(_ read: PendingRead) {
    guard let action = inbox.withLock({ $0.add(read) }) else {
      return read.eventLoop.execute { read.completion(.failure(.stopping)) }
    }
    perform(action, for: read.eventLoop)
  }

  /// Must be called for every accepted command when it completes.
  func release(proposals count: Int, bytes: Int) {
    inbox.withLock { $0.complete(proposals: count, bytes: bytes) }
  }

  private var now: MonotonicTime { MonotonicTime(eventLoop.now) }

  /// `caller` is the event loop of the request that was added.
  private func perform(_ action: Inbox.Action, for caller: any EventLoop) {
    switch action {
    case .nothing: break
    case .wake: eventLoop.execute { self.onWake?() }
    case .finishTurn:
      let finish: @Sendable () -> Void = { [self] in
        let now = now
        perform(inbox.withLock { $0.endTurn(of: ObjectIdentifier(caller), at: now) }, for: caller)
      }
      // A task runs after the loop has read all of its sockets that were ready.
      if caller !== eventLoop, caller.inEventLoop { caller.execute(finish) } else { finish() }
    case .setTimer(let nanoseconds):
      // Most timers find nothing to do. A client's loop is awake anyway, and this one need not be.
      caller.scheduleTask(in: .nanoseconds(Int64(nanoseconds))) { [self] in
        let now = now
        perform(inbox.withLock { $0.timerFired(on: ObjectIdentifier(caller), at: now) }, for: caller)
      }
    }
  }

  // MARK: The consensus loop

  func take() -> Inbox.Contents {
    let now = now
    return inbox.withLock { $0.take(at: now) }
  }

  /// Submits one of the member's own commands. `completion` runs on the event loop, with nil if the command has succeeded.
  func submit(
    _ command: Command, by caller: Caller, isAuthEnabled: Bool, until deadline: NIODeadline,
    completion: @escaping @Sendable (RequestError?) -> Void
  ) {
    do {
      let bytes = try command.encoded(by: caller, isAuthEnabled: isAuthEnabled)
      var proposal = PendingProposal(command: bytes, deadline: deadline, eventLoop: eventLoop) { result in
        switch result.flatMap({ $0.result.mapError(RequestError.keyspace) }) {
        case .success: completion(nil)
        case .failure(let error): completion(error)
        }
      }
      proposal.isOwn = true
      submit(proposal)
    } catch {
      eventLoop.execute { completion(.keyspace(error)) }
    }
  }

  func setAwaitsApply(_ awaits: Bool) {
    guard exchange(&awaitsApply, with: awaits) != awaits else { return }
    perform(inbox.withLock { $0.setAwaitsApply(awaits) }, for: eventLoop)
  }

  /// Makes room for other requests, and completes these on their event loops.
  func deliver(_ responses: [ClientResponse]) {
    var completions = CompletionBatch()
    for response in responses {
      switch response {
      case .proposals(let proposals, _):
        release(proposals: proposals.count, bytes: proposals.reduce(0) { $0 + $1.size })
      case .reads(let reads, _): inbox.withLock { $0.complete(reads: reads.count) }
      case .heldProposal, .leaseQuery, .transfer, .memberChange: break
      }
      response.complete(into: &completions)
    }
    completions.dispatch()
  }

  /// Refuses everything from here on. What was not taken fails, unless the member crashes.
  func close(isCrash: Bool) {
    onWake = nil
    let unseen = inbox.withLock { $0.close() }
    guard !isCrash else { return }
    var responses = [
      ClientResponse.proposals(unseen.proposals, .stopping), .reads(unseen.reads, .failure(.stopping)),
    ]
    for event in unseen.events {
      switch event {
      case .queryLease(let query): responses.append(.leaseQuery(query, .failure(.stopping)))
      case .transfer(let transfer): responses.append(.transfer(transfer, .failure(.stopping)))
      case .proposeAtLevel2(let proposal): responses.append(.heldProposal(proposal, .stopping))
      case .changeMembers(let change): responses.append(.memberChange(change, .failure(.stopping)))
      case .diagnostics(let promise, _): promise.fail(RequestError.stopping)
      default: break
      }
    }
    deliver(responses)
  }
}
