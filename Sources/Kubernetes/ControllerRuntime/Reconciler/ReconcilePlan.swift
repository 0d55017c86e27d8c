package import KubeObject
package import KubeSchema
package import KubeTypes

/// The plan of a reconciler that never resumes.
package typealias Plan = ReconcilePlan<Never>

/// What a reconciler wants done for one key.
///
/// Stages run in order. A failed request ends the plan, except for its final requests, and the key is retried
/// with back-off. Events, logs, other keys and subscriptions take effect at once.
package struct ReconcilePlan<Step: Sendable>: Sendable {
  /// Requests that may be in flight together.
  package struct Stage: Sendable {
    package var requests: [PlannedRequest]
    /// The requests are independent, so all are sent even if some fail. Otherwise they are sent in batches of
    /// 1, 2, 4 and so on, and a failure stops the rest.
    package var sendsAll = false
  }

  package private(set) var stages: [Stage] = []
  package private(set) var finalRequests: [PlannedRequest] = []
  package private(set) var events: [RecordedEvent] = []
  package private(set) var logs: [(level: LogLevel, message: String)] = []
  package private(set) var requeueAfter: Duration?
  package private(set) var retryReason: String?
  private(set) var retriesQuietly = false
  package private(set) var waitsForTurn = false
  package private(set) var enqueued: [(key: ObjectKey, after: Duration)] = []
  package private(set) var subscribed: [GroupVersionResource] = []
  /// Those of `subscribed` of which every update is wanted.
  package private(set) var subscribedToAllUpdates: [GroupVersionResource] = []
  package private(set) var unsubscribed: [GroupVersionResource] = []
  package private(set) var synchronized: [GroupVersionResource] = []
  package private(set) var step: Step?

  package init() {}

  /// All requests in the order in which they are sent.
  package var requests: [APIRequest] { (stages.flatMap(\.requests) + finalRequests).map(\.request) }

  // MARK: Requests

  /// Adds a stage of one request.
  package mutating func send(
    _ request: APIRequest, onSuccess: SuccessEvent? = nil, onFailure: FailureEvent? = nil,
    ignoring isIgnored: (@Sendable (APIStatus) -> Bool)? = nil
  ) {
    send(all: [PlannedRequest(request, onSuccess: onSuccess, onFailure: onFailure, ignoring: isIgnored)])
  }

  /// Adds a stage of concurrent requests with slow start, or without if `despiteFailures` is set.
  package mutating func send(
    all requests: [APIRequest], onSuccess: SuccessEvent? = nil, onFailure: FailureEvent? = nil,
    despiteFailures: Bool = false, ignoring isIgnored: (@Sendable (APIStatus) -> Bool)? = nil
  ) {
    let planned = requests.map {
      PlannedRequest($0, onSuccess: onSuccess, onFailure: onFailure, ignoring: isIgnored)
    }
    send(all: planned, despiteFailures: despiteFailures)
  }

  @_disfavoredOverload
  package mutating func send(all requests: [PlannedRequest], despiteFailures: Bool = false) {
    if !requests.isEmpty { stages.append(Stage(requests: requests, sendsAll: despiteFailures)) }
  }

  /// Sends the request after the stages, even if one of them failed.
  package mutating func finally(
    _ request: APIRequest, onSuccess: SuccessEvent? = nil, onFailure: FailureEvent? = nil,
    ignoring isIgnored: (@Sendable (APIStatus) -> Bool)? = nil
  ) {
    finalRequests.append(
      PlannedRequest(request, onSuccess: onSuccess, onFailure: onFailure, ignoring: isIgnored))
  }

  /// Hands the responses to `Reconciler.resume`, which then decides about failures.
  package mutating func resume(at step: Step) { self.step = step }

  // MARK: Queue

  /// Reconciles the key again after this time at the latest. The shortest time counts.
  package mutating func requeue(after delay: Duration) {
    requeueAfter = min(max(delay, .zero), requeueAfter ?? max(delay, .zero))
  }

  /// Reconciles the key again with back-off, and logs the reason.
  package mutating func retry(because reason: String) { retryReason = retryReason ?? reason }

  /// Like `retry(because:)`, but a failure that follows from a stale cache is not logged as a warning.
  package mutating func retry(after failure: APIStatus) {
    if retryReason == nil { retriesQuietly = failure.isRoutine }
    retry(because: failure.message)
  }

  /// Reconciles the key again once `ReconcileContext.hasTurn` holds, after the keys that asked earlier.
  package mutating func waitForTurn() { waitsForTurn = true }

  /// Queues another key of the same reconciler.
  package mutating func enqueue(_ key: ObjectKey, after delay: Duration = .zero) {
    enqueued.append((key, delay))
  }

  // MARK: Reports

  package mutating func event(_ object: some ResourceView, _ type: EventType, reason: String, message: String)
  {
    events.append(RecordedEvent(object, type, reason: reason, message: message))
  }

  package mutating func event(_ event: RecordedEvent) { events.append(event) }

  package mutating func log(_ message: String) { log(.info, message) }

  package mutating func log(_ level: LogLevel, _ message: String) { logs.append((level, message)) }

  // MARK: Watches

  /// Watches the metadata of a resource that was discovered at run time. Its objects go to `observe` as adds, and
  /// then their changes. With `onlyOwnership`, labels and annotations may be left out, and so may updates that
  /// change neither owners, finalizers nor deletion. The reconciler does not wait for the resource to sync.
  package mutating func subscribe(_ resource: GroupVersionResource, onlyOwnership: Bool = true) {
    subscribed.append(resource)
    if !onlyOwnership { subscribedToAllUpdates.append(resource) }
  }

  /// Ends `subscribe`. The objects that were cached go to `observe` as deletions.
  package mutating func unsubscribe(_ resource: GroupVersionResource) { unsubscribed.append(resource) }

  /// After the requests, waits until the cache shows everything that was committed to this resource by then.
  /// Only then is the plan resumed, or the key reconciled again. It can cost a relist, so use it rarely.
  package mutating func synchronize(_ resource: GroupVersionResource) { synchronized.append(resource) }

  /// Converts the step, for a reconciler that builds on a plan with another type of step.
  package func mapStep<Other>(_ transform: (Step) -> Other) -> ReconcilePlan<Other> {
    var plan = ReconcilePlan<Other>()
    plan.stages = stages.map { .init(requests: $0.requests, sendsAll: $0.sendsAll) }
    plan.finalRequests = finalRequests
    plan.events = events
    plan.logs = logs
    plan.requeueAfter = requeueAfter
    plan.retryReason = retryReason
    plan.retriesQuietly = retriesQuietly
    plan.waitsForTurn = waitsForTurn
    plan.enqueued = enqueued
    plan.subscribed = subscribed
    plan.subscribedToAllUpdates = subscribedToAllUpdates
    plan.unsubscribed = unsubscribed
    plan.synchronized = synchronized
    plan.step = step.map(transform)
    return plan
  }
}
