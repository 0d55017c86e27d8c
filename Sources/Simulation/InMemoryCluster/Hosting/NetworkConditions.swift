/// What the network between one process and the API server does. By default it is perfect and takes no time.
package struct NetworkConditions: Sendable {
  /// The longest time that a request, a response or a watch event is under way. Each gets its own delay.
  package var maxDelay = Duration.zero
  /// The probability that a request never arrives. The client learns only that the outcome is unknown.
  package var requestLoss = 0.0
  /// The probability that a request takes effect and its response is lost.
  package var responseLoss = 0.0
  /// The probability that the server refuses a request because it is overloaded.
  package var refusal = 0.0

  package init() {}
}
