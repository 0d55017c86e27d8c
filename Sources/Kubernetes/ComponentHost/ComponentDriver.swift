internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import LeaseFencing
internal import Logging
internal import NIOCore

/// Delivers a component's inputs and carries out its outputs.
///
/// `@unchecked Sendable`: the state belongs to the loop of `executor`.
final class ComponentDriver<Hosted: Component>: @unchecked Sendable {
  /// A timer that is due waits this long, so that the loop reads its sockets first and work comes in batches.
  private static var batchDelay: Duration { .microseconds(200) }
  /// Failures that all watches and events share are logged once in this time.
  private static var outageLogInterval: Duration { .seconds(10) }

  let executor: ComponentExecutor
  private(set) var component: Hosted
  /// Runs after each batch of inputs.
  var afterInputs: ((inout Hosted) -> Void)?
  private let clients: ComponentClients
  /// Nil if the component always leads.
  private let leadership: Leadership?
  private let logger: Logger
  private let sender: RequestSender
  private lazy var events = EventWriter(clients, executor: executor, yieldingTo: sender) { [weak self] in
    self?.logOutage("cannot write an Event: \($0.message)")
  }
  private var reflectors: [SubscriptionID: Reflector] = [:]
  private var timer: (at: Duration, task: Scheduled<Void>)?
  /// The term in which the component believes that it leads.
  private var term: Leadership.Term?
  /// That of the last term. It outlasts the term, so that no write of a former leader goes without one.
  private var fence: LeaseFence?
  private var isRunning = false
  private var tokenRenewal: Task<Void, Never>?
  private var outageLoggedAt: Duration?

  init(
    _ component: Hosted, clients: ComponentClients, executor: ComponentExecutor, leadership: Leadership?,
    logger: Logger, tokens: ServiceAccountTokens? = nil
  ) {
    self.component = component
    self.clients = clients
    self.executor = executor
    self.leadership = leadership
    self.logger = logger
    sender = RequestSender(clients, executor: executor, tokens: tokens)
  }

  var droppedEventCount: Int { events.droppedCount }

  /// The component believes that it leads, but another process may by now. It is not told, and its requests wait.
  private var isSuspended: Bool {
    guard let leadership, let term else { return false }
    return leadership.term(at: executor.uptime) != term
  }

  func start() {
    isRunning = true
    sender.onResponse = { [weak self] in self?.deliver(one: .response($0, $1)) }
    sender.isSuspended = { [weak self] in self?.isSuspended ?? false }
    handle(.started, at: executor.time)
    poll()
  }

  /// Acts on a change of leadership, or of the component's deadline.
  func poll() { deliverBatch { _ in } }

  func modify(_ change: (inout Hosted) -> Void) {
    change(&component)
    poll()
  }

  /// Gets the tokens ahead of their first use, so that a standby that takes over need not wait for them.
  func prepareTokens(of serviceAccounts: [String]) {
    guard clients.withoutCredentials != nil else { return }
    tokenRenewal = executor.start { await self.sender.tokens.keepFresh(serviceAccounts) }
  }

  /// Delivers no more inputs and starts no more requests, and gives those in flight a moment to finish.
  func stop(waitingUpTo timeout: Duration) async {
    isRunning = false
    timer.take()?.task.cancel()
    _ = sender.dropPending()
    await executor.wait(upTo: timeout) { sender.inFlight == 0 }
  }

  /// Ends the watches and closes the connections, after a moment for the last events.
  func close(waitingUpTo timeout: Duration) async {
    tokenRenewal.take()?.cancel()
    for reflector in reflectors.values { reflector.stop() }
    reflectors = [:]
    await executor.wait(upTo: timeout) { events.isIdle }
    events.dropPending()
    clients.close()
  }

  /// A driver for another component, on this one's thread and connections. It always leads. End it with `detach`.
  func sibling<Other: Component>(_ component: Other) -> ComponentDriver<Other> {
    ComponentDriver<Other>(
      component, clients: clients, executor: executor, leadership: nil, logger: logger, tokens: sender.tokens)
  }

  /// Stops a sibling, and leaves the connections open.
  func detach() async {
    await stop(waitingUpTo: .zero)
    for reflector in exchange(&reflectors, with: [:]).values { reflector.stop() }
    events.dropPending()
  }

  // MARK: Inputs

  private func deliver(one input: ComponentInput) { deliverBatch { handle(input, at: $0) } }

  /// It takes a closure, because a generic sequence would not be specialized in this generic class.
  private func deliverBatch(_ handleInputs: (ComponentTime) -> Void) {
    executor.loop.assertInEventLoop()
    guard isRunning else { return }
    let time = executor.time
    followLeadership(at: time)
    sender.startPending()
    handleInputs(time)
    afterInputs?(&component)
    scheduleTimer()
  }

  func deliver(_ input: (inout Hosted, ComponentTime) -> [ComponentOutput]) {
    guard isRunning else { return }
    let time = executor.time
    carryOut(input(&component, time), at: time)
    poll()
  }

  private func followLeadership(at time: ComponentTime) {
    var current: Leadership.Term? = Leadership.Term(number: 0)
    if let leadership { current = leadership.openTerm }
    guard current != term else { return }
    if term != nil {
      let unsent = sender.dropPending()
      handle(.lostLeadership, at: time)
      for id in unsent { handle(.response(id, .failure(.notSent("this process no longer leads"))), at: time) }
    }
    term = current
    guard let begun = current else { return }
    fence = begun.fence
    handle(.becameLeader, at: time)
  }

  private func scheduleTimer() {
    guard let deadline = component.deadline else { return }
    // A timer that is set too early only looks at the deadline again.
    if let timer, timer.at <= deadline { return }
    let now = executor.uptime
    let at = min(max(deadline, now + Self.batchDelay), now + .seconds(3600))
    if let timer, timer.at <= at { return }
    timer?.task.cancel()
    timer = (at, executor.loop.scheduleTask(in: TimeAmount(at - now)) { self.fireTimer() })
  }

  private func fireTimer() {
    timer = nil
    guard let deadline = component.deadline, deadline <= executor.uptime else { return poll() }
    deliver(one: .timer)
  }

  // MARK: Outputs

  private func handle(_ input: ComponentInput, at time: ComponentTime) {
    carryOut(component.handle(input, at: time), at: time)
  }

  private func carryOut(_ outputs: [ComponentOutput], at time: ComponentTime) {
    for output in outputs {
      switch output {
      case .subscribe(let id, let subscription): subscribe(id, subscription)
      case .unsubscribe(let id): reflectors.removeValue(forKey: id)?.stop()
      case .synchronize(let id): reflectors[id]?.synchronize()
      case .send(let id, let request, let serviceAccount):
        sender.send(id, request, as: serviceAccount, fence: fence)
      case .event(let event): events.record(event, at: time.now)
      case .log(let level, let message): logger.log(level: Logger.Level(level), "\(message)")
      }
    }
  }

  private func subscribe(_ id: SubscriptionID, _ subscription: Subscription) {
    var lastFailure: APIStatus?
    let reflector = Reflector(subscription, client: clients.watches, executor: executor) {
      [weak self] updates in
      guard let self, !updates.isEmpty else { return }
      if case .disconnected(let status) = updates[0] {
        if !status.isNotFound || lastFailure?.isNotFound != true { log(status, of: subscription) }
        lastFailure = status
      }
      // The component may unsubscribe in the middle of a batch.
      deliverBatch { time in
        for update in updates {
          guard self.reflectors[id] != nil else { break }
          self.handle(.watch(id, update), at: time)
        }
      }
    }
    reflectors.updateValue(reflector, forKey: id)?.stop()
    reflector.start()
  }

  private func log(_ failure: APIStatus, of subscription: Subscription) {
    let message = "cannot watch \(subscription.resource.groupResource), and will retry: \(failure.message)"
    if failure.isUnreachable || failure.code >= 500 { return logOutage(message) }
    // A watch that falls behind expires, and a custom resource goes with its definition.
    let isRoutine = failure.isExpired || (failure.isNotFound && subscription.onlyMetadata)
    logger.log(level: isRoutine ? .debug : .warning, "\(message)")
  }

  private func logOutage(_ message: String) {
    let now = executor.uptime
    if let last = outageLoggedAt, now - last < Self.outageLogInterval { return }
    outageLoggedAt = now
    logger.warning("\(message)")
  }
}

extension Logger.Level {
  fileprivate init(_ level: LogLevel) {
    switch level {
    case .debug: self = .debug
    case .info: self = .info
    case .warning: self = .warning
    case .error: self = .error
    }
  }
}
