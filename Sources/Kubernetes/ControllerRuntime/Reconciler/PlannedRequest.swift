package import KubeObject
package import KubeTypes

/// A request, with what its outcome means.
package struct PlannedRequest: Sendable {
  package var request: APIRequest
  package var onSuccess: SuccessEvent?
  package var onFailure: FailureEvent?
  /// Failures that neither end the plan nor record an event. NotFound of a delete never does.
  package var isIgnored: (@Sendable (APIStatus) -> Bool)?

  package init(
    _ request: APIRequest, onSuccess: SuccessEvent? = nil, onFailure: FailureEvent? = nil,
    ignoring isIgnored: (@Sendable (APIStatus) -> Bool)? = nil
  ) {
    self.request = request
    self.onSuccess = onSuccess
    self.onFailure = onFailure
    self.isIgnored = isIgnored
  }
}

/// An Event to record if a request succeeds.
package struct SuccessEvent: Sendable {
  package var subject: RecordedEvent.Subject
  package var type: EventType
  package var reason: String
  /// Receives the response, of which it may read `metadata`.
  package var message: @Sendable (JSONValue) -> String

  package init(
    _ object: some ResourceView, _ type: EventType = .normal, reason: String,
    message: @escaping @Sendable (JSONValue) -> String
  ) {
    subject = RecordedEvent.Subject(object)
    self.type = type
    self.reason = reason
    self.message = message
  }

  package init(_ object: some ResourceView, _ type: EventType = .normal, reason: String, message: String) {
    self.init(object, type, reason: reason) { _ in message }
  }

  package func event(for response: JSONValue) -> RecordedEvent {
    RecordedEvent(subject, type, reason: reason, message: message(response))
  }
}

/// A warning to record if a request fails, unless it is a conflict or the namespace is terminating.
package struct FailureEvent: Sendable {
  package var subject: RecordedEvent.Subject
  package var reason: String
  package var message: @Sendable (APIStatus) -> String

  package init(
    _ object: some ResourceView, reason: String, message: @escaping @Sendable (APIStatus) -> String
  ) {
    subject = RecordedEvent.Subject(object)
    self.reason = reason
    self.message = message
  }

  /// The message is `prefix`, such as `Error creating: `, followed by the server's.
  package init(_ object: some ResourceView, reason: String, prefix: String = "") {
    self.init(object, reason: reason) { prefix + $0.message }
  }

  package func event(for failure: APIStatus) -> RecordedEvent {
    RecordedEvent(subject, .warning, reason: reason, message: message(failure))
  }
}
