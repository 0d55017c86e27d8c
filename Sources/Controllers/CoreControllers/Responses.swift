internal import ControllerRuntime
internal import KubeClient
internal import KubeObject

extension APIResponse? {
  /// Returns the body of a successful response. A missing response counts as a failure.
  func body() throws(APIStatus) -> JSONValue {
    guard let self else { throw .internalError("the request was not sent") }
    return try self.get()
  }
}

extension ReconcilePlan {
  /// Returns a plan that sends the request, and continues at this step with its response.
  static func awaiting(_ request: APIRequest, then step: Step) -> Self { awaiting([request], then: step) }

  /// Returns a plan that sends all the requests, and continues at this step with their responses.
  static func awaiting(_ requests: [APIRequest], then step: Step) -> Self {
    var plan = Self()
    plan.send(all: requests, despiteFailures: true)
    plan.resume(at: step)
    return plan
  }

  /// Returns a plan that tries the key again with back-off.
  static func retrying(after error: APIStatus) -> Self {
    var plan = Self()
    if error.isConflict {
      plan.requeue(after: .milliseconds(100))
    } else {
      plan.retry(because: error.message)
    }
    return plan
  }
}
