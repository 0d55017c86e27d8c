/// How well a machine's container runtime and disk work.
struct RuntimeConditions {
  /// The longest time that a call, a result or an event is under way. Each gets its own delay.
  var maxDelay = Duration.milliseconds(5)
  /// The probability that a call fails without effect. It is also the probability that one fails although it has
  /// taken effect, as at a timeout, and that a pod cannot be read after a call.
  var failureRate = 0.0

  var isHealthy: Bool { maxDelay <= Self().maxDelay && failureRate == 0 }
}
