internal import KubeObject

/// A plan whose requests are being sent. It decides which requests are next.
///
/// Invariant: `responses` has a place for each request of `requests`, which are those released so far.
struct PlanExecution: Sendable {
  private var stages: ArraySlice<ErasedPlan.Stage>
  /// How many requests of the first stage have been released.
  private var position = 0
  private var batchSize = 1
  private var finalRequests: ArraySlice<PlannedRequest>
  private var unanswered = 0
  private(set) var requests: [PlannedRequest] = []
  private(set) var responses: [APIResponse?] = []
  /// The first failure that was not ignored.
  private(set) var failure: (request: String, status: APIStatus)?

  let step: (any Sendable)?

  init(_ plan: ErasedPlan) {
    stages = plan.stages[...]
    finalRequests = plan.finalRequests[...]
    step = plan.step
  }

  var isWaitingForResponses: Bool { unanswered > 0 }

  /// Returns the positions in `requests` of the next batch, which is empty at the end of the plan.
  mutating func releaseBatch() -> Range<Int> {
    precondition(unanswered == 0, "a batch is released before the last one was answered")
    let start = requests.count
    if failure == nil, let stage = stages.first {
      let end = stage.sendsAll ? stage.requests.count : min(position + batchSize, stage.requests.count)
      requests += stage.requests[position..<end]
      (position, batchSize) = (end, batchSize * 2)
      if end == stage.requests.count {
        stages.removeFirst()
        (position, batchSize) = (0, 1)
      }
    } else if let request = finalRequests.popFirst() {
      requests.append(request)
    }
    unanswered = requests.count - start
    responses += repeatElement(nil, count: unanswered)
    return start..<requests.count
  }

  mutating func record(_ response: APIResponse, at index: Int, isFailure: Bool) {
    precondition(responses[index] == nil, "a request is answered twice")
    unanswered -= 1
    responses[index] = response
    if isFailure, failure == nil, case .failure(let status) = response {
      failure = ("\(requests[index].request)", status)
    }
  }
}

/// A plan of any reconciler.
typealias ErasedPlan = ReconcilePlan<any Sendable>

extension Reconciler {
  mutating func erasedReconcile(_ key: ObjectKey, in context: ReconcileContext) -> ErasedPlan {
    reconcile(key, in: context).mapStep { $0 }
  }

  mutating func erasedResume(
    _ key: ObjectKey, at step: any Sendable, responses: [APIResponse], in context: ReconcileContext
  ) -> ErasedPlan {
    guard let step = step as? Step else { preconditionFailure("a step returns to another reconciler") }
    return resume(key, at: step, responses: responses, in: context).mapStep { $0 }
  }
}
