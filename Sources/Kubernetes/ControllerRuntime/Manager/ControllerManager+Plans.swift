internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import MetricTypes
internal import PlantedBugs

/// The life of one key: reconcile, send the plan, resume, and wait until the cache shows the writes.
extension ControllerManager {
  /// An expectation that takes longer is replaced by a barrier: a selector may hide the write, for example.
  private static let expectationTimeout = Duration.seconds(5)

  /// A key pauses for this long for each object that it listed, which is many times what reading it costs. So a
  /// ReplicaSet of thousands of pods takes a bounded share of the CPU however often its pods change.
  private static let pausePerObject = Duration.microseconds(50)
  private static let maxPause = Duration.seconds(1)
  /// Listing so many objects earns no pause, and each request pays for as many.
  private static let freeObjects = 100

  mutating func startTask(_ index: Int) {
    guard let (key, addedAt) = controllers[index].takeKey() else { return }
    controllers[index].queueDuration.record(time.uptime - addedAt)
    controllers[index].tasks[key] = Controller.Task(startedAt: time.uptime)
    // A retry does not wait. A status that it wrote meanwhile would change the names that it has to repeat.
    let hasTurn = controllers[index].turns.admits(key) || controllers[index].queue.hasFailed(key)
    let requests = plan(key, index) { reconciler, context in
      var context = context
      context.hasTurn = hasTurn
      return reconciler.erasedReconcile(key, in: context)
    }
    controllers[index].turns.begin(key, requests: hasTurn ? requests : 0, at: time.uptime)
    controllers[index].grantTurns(at: time.uptime)
    advance(key, index)
  }

  /// Returns the number of requests in the plan's largest stage.
  @discardableResult
  private mutating func plan(
    _ key: ObjectKey, _ index: Int, _ make: (inout any Reconciler, ReconcileContext) -> ErasedPlan
  ) -> Int {
    let listedBefore = shared.cache.listedObjects.current
    let plan = call(index, make)
    guard var task = controllers[index].tasks.removeValue(forKey: key) else { return 0 }
    task.waitsForTurn = task.waitsForTurn || plan.waitsForTurn
    task.listedObjects += Int(shared.cache.listedObjects.current - listedBefore)
    task.execution = PlanExecution(plan)
    task.resourcesToSynchronize = plan.synchronized
    task.retry = task.retry ?? plan.retryReason.map { ($0, plan.retriesQuietly) }
    if let delay = plan.requeueAfter {
      let at = time.uptime + min(delay, .seconds(1 << 32))
      task.requeueAt = min(at, task.requeueAt ?? at)
    }
    controllers[index].tasks[key] = task

    for event in plan.events { record(event, index) }
    for (level, message) in plan.logs {
      outputs.append(.log(level, "\(controllers[index].name): \(message)"))
    }
    for (other, delay) in plan.enqueued { controllers[index].queue.add(other, after: delay, at: time.uptime) }
    changeSubscriptions(plan, index)
    return plan.stages.reduce(0) { max($0, $1.requests.count) }
  }

  /// The context must not outlive the call, or the next change would copy the cache.
  private mutating func call(
    _ index: Int, _ make: (inout any Reconciler, ReconcileContext) -> ErasedPlan
  ) -> ErasedPlan {
    let context = context
    return make(&controllers[index].reconciler, context)
  }

  private mutating func changeSubscriptions(_ plan: ErasedPlan, _ index: Int) {
    for resource in plan.unsubscribed {
      guard let store = shared.unsubscribe(index, from: resource) else { continue }
      let context = context
      controllers[index].replay(store, of: resource, asDeleted: true, isSubscriber: true, in: context)
    }
    for resource in plan.subscribed {
      let onlyOwnership = !plan.subscribedToAllUpdates.contains(resource)
      guard let feed = shared.subscribe(index, to: resource, onlyOwnership: onlyOwnership), feed.isSynced
      else { continue }
      let (context, store) = (context, shared.store(of: feed))
      controllers[index].replay(store, of: resource, isSubscriber: true, in: context)
      controllers[index].didSync(resource, in: context)
    }
  }

  private mutating func record(_ event: RecordedEvent, _ index: Int) {
    var event = event
    if event.source.isEmpty { event.source = controllers[index].initial.eventSource }
    outputs.append(.event(event))
  }

  /// Goes on with a task that waits for no response, until it waits again or is finished.
  private mutating func advance(_ key: ObjectKey, _ index: Int) {
    while var task = controllers[index].tasks.removeValue(forKey: key), var execution = task.execution.take()
    {
      let batch = execution.releaseBatch()
      for position in batch {
        var request = execution.requests[position].request
        if execution.step == nil, request.isWrite { request.onlyMetadata = true }
        let attempt = RequestAttempt(request, key: key, index: position, random: &random)
        // A lone request, such as a status, does not wait for the batches of other keys. There are fewer tasks
        // than request slots, so the batches still get some.
        if batch.count == 1 {
          controllers[index].unsent.prepend(attempt, to: key.namespace)
        } else {
          controllers[index].unsent.append(attempt, to: key.namespace)
        }
      }
      task.requestCount += batch.count
      let barriers = batch.isEmpty ? takeBarriers(of: &task) : []
      guard !batch.isEmpty || execution.step != nil else {
        task.expectations += barriers
        return finish(task, execution, key, index)
      }
      task.execution = execution
      controllers[index].tasks[key] = task
      guard batch.isEmpty else { return sendRequests(index) }
      guard barriers.isEmpty, let step = execution.step else {
        return controllers[index].synchronizing.append((key, barriers))
      }
      let responses = execution.responses.compactMap { $0 }
      plan(key, index) { $0.erasedResume(key, at: step, responses: responses, in: $1) }
    }
  }

  private mutating func takeBarriers(of task: inout Controller.Task) -> [Expectation] {
    defer { task.resourcesToSynchronize = [] }
    let feeds = task.resourcesToSynchronize.compactMap {
      shared.feedID(of: $0) ?? shared.dynamicFeedID(of: $0)
    }
    return feeds.map { shared.barrier(of: $0) }
  }

  mutating func resumeSynchronizedTasks(_ index: Int) {
    let waiting = controllers[index].synchronizing
    controllers[index].synchronizing = []
    for task in waiting {
      if task.barriers.allSatisfy(shared.isMet) {
        advance(task.key, index)
      } else {
        controllers[index].synchronizing.append(task)
      }
    }
  }

  // MARK: Requests

  private mutating func sendRequests(_ index: Int) {
    while let attempt = controllers[index].takeRequest() {
      lastRequestID += 1
      let id = RequestID(lastRequestID)
      attempts[id] = (index, attempt)
      let account = attempt.request.usesOwnIdentity ? nil : controllers[index].serviceAccount
      outputs.append(.send(id, attempt.request, serviceAccount: account))
    }
  }

  mutating func receive(_ response: APIResponse, to id: RequestID) {
    // A response from before the leadership was lost has nobody waiting for it.
    guard case (let index, var attempt)? = attempts.removeValue(forKey: id) else { return }
    controllers[index].requestSlots.release(for: attempt.key.namespace)
    switch attempt.judge(response, random: &random) {
    case .resend: controllers[index].unsent.prepend(attempt, to: attempt.key.namespace)
    case .finish(let response): complete(attempt, with: response, index)
    }
    sendRequests(index)
  }

  private mutating func complete(_ attempt: RequestAttempt, with response: APIResponse, _ index: Int) {
    guard var task = controllers[index].tasks.removeValue(forKey: attempt.key),
      var execution = task.execution.take()
    else { preconditionFailure("a request outlives its task") }
    task.expectations += expectations(after: attempt, response, index)
    let planned = execution.requests[attempt.index]
    var (response, isFailure) = (response, false)
    switch response {
    case .success(let body):
      if let event = planned.onSuccess?.event(for: body) { record(event, index) }
    case .failure(let status):
      if case .delete = planned.request.verb, status.isNotFound {
        response = .success(status.json)
      } else if planned.isIgnored?(status) != true {
        isFailure = true
        if !status.isConflict, !status.isNamespaceTerminating,
          let event = planned.onFailure?.event(for: status)
        {
          record(event, index)
        }
      }
    }
    execution.record(response, at: attempt.index, isFailure: isFailure)
    let isWaiting = execution.isWaitingForResponses
    task.execution = execution
    controllers[index].tasks[attempt.key] = task
    if !isWaiting { advance(attempt.key, index) }
  }

  private mutating func expectations(
    after attempt: RequestAttempt, _ response: APIResponse, _ index: Int
  ) -> [Expectation] {
    let request = attempt.request
    guard request.isWrite, !PlantedControllerBug.ignoresOwnWrites.isPlanted,
      let id = shared.feedID(of: request.resource), let feed = shared.feeds[id], feed.readers.contains(index),
      feed.subscription.namespace.isEmpty || feed.subscription.namespace == request.namespace
    else { return [] }
    if attempt.isUncertain { return [shared.barrier(of: id)] }
    // The version of a list is the store's, which the watch of one resource may never reach.
    if case .deleteCollection = request.verb { return [] }
    return Expectation.conditions(after: request, response, cached: shared.object(request.key, in: id))
      .map { Expectation(feed: id, condition: $0) }
  }

  // MARK: The end of a task

  private mutating func finish(
    _ task: Controller.Task, _ execution: PlanExecution, _ key: ObjectKey, _ index: Int
  ) {
    let now = time.uptime
    controllers[index].taskSlots.release(for: key.namespace)
    controllers[index].turns.end(key)
    if task.waitsForTurn { controllers[index].turns.wait(key) }
    controllers[index].grantTurns(at: now)
    controllers[index].workDuration.record(now - task.startedAt)
    if let at = task.requeueAt { controllers[index].queue.add(key, after: at - now, at: now) }
    if let (request, status) = execution.failure {
      retry(key, index, because: "\(request): \(status.message)", isRoutine: status.isRoutine)
    } else if let (reason, isRoutine) = task.retry {
      retry(key, index, because: reason, isRoutine: isRoutine)
    } else {
      controllers[index].queue.forgetFailures(of: key)
    }
    let unpaid = task.listedObjects - Self.freeObjects * (1 + task.requestCount)
    let pause = min(Self.pausePerObject * max(unpaid, 0), Self.maxPause)
    hold(
      Controller.HeldKey(
        key: key, expectations: task.expectations, notBefore: task.startedAt + pause,
        timeoutAt: now + Self.expectationTimeout), index)
  }

  private mutating func retry(_ key: ObjectKey, _ index: Int, because reason: String, isRoutine: Bool) {
    guard !PlantedControllerBug.dropsFailedKey.isPlanted else { return }
    let failures = controllers[index].queue.retry(key, at: time.uptime)
    // A lasting failure is logged ever more rarely.
    guard failures.nonzeroBitCount == 1 else { return }
    let message = "\(controllers[index].name): retrying \(key) after failure \(failures): \(reason)"
    outputs.append(.log(isRoutine && failures < 16 ? .debug : .warning, message))
  }

  mutating func releaseKeys(_ index: Int) {
    guard !controllers[index].held.isEmpty else { return }
    let held = controllers[index].held
    controllers[index].held = []
    controllers[index].heldDeadline = nil
    for key in held { hold(key, index) }
  }

  /// Releases the key if it waits for nothing.
  private mutating func hold(_ key: Controller.HeldKey, _ index: Int) {
    var key = key
    key.dropMetExpectations(shared)
    let now = time.uptime
    if key.expectations.isEmpty, key.notBefore <= now { return controllers[index].queue.done(key.key) }
    if !key.expectations.isEmpty, let timeoutAt = key.timeoutAt, timeoutAt <= now {
      let unmet = key.expectations.filter { !shared.isMet($0) }
      let feeds = Set(unmet.filter { !$0.isBarrier }.map(\.feed)).sorted()
      key.expectations = unmet.filter(\.isBarrier) + feeds.map { shared.barrier(of: $0) }
      key.timeoutAt = nil
    }
    if let next = key.expectations.isEmpty ? key.notBefore : key.timeoutAt {
      controllers[index].heldDeadline = min(next, controllers[index].heldDeadline ?? next)
    }
    controllers[index].held.append(key)
  }
}

extension Controller.HeldKey {
  /// Stops at the first that is not met, so a check costs little however many there are.
  fileprivate mutating func dropMetExpectations(_ shared: SharedCache) {
    while let last = expectations.last, shared.isMet(last) { expectations.removeLast() }
  }
}
