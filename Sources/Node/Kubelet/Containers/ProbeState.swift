internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// The results of one probe of one container instance.
///
/// A program needs a moment before it responds. So in its first period a startup or readiness probe is tried
/// at once and then at growing intervals, and only a success counts. A liveness probe waits for that period.
struct ProbeState: Sendable {
  private static let minInterval = Duration.milliseconds(100)

  /// Nil until a threshold has been reached.
  var verdict: Bool?
  /// A failure of the latest probe does not count.
  private(set) var isEarly = false
  private var lastResult = false
  /// How many of the latest results were equal.
  private var streak = 0
  /// The uptime of the instance's start. It is converted once, so that a step of the wall clock delays no probe.
  private var startTime: Duration?
  private var dueTime: Duration?
  private var isInFlight = false

  /// Returns whether the probe is to be run now.
  mutating func begin(
    _ probe: Probe, _ kind: ProbeKind, containerStart: Timestamp, _ actions: inout PodActions
  )
    -> Bool
  {
    guard !isInFlight else { return false }
    let now = actions.time.uptime
    let start = startTime ?? actions.time.uptime(ofPastEvent: containerStart)
    startTime = start
    let period = Duration.period(seconds: max(probe.periodSeconds, 1))
    let first = start + .period(seconds: probe.initialDelaySeconds)
    let firstCounted = max(first, start + period)
    guard actions.hasReached(dueTime ?? (kind == .liveness ? firstCounted : first)) else { return false }
    isEarly = now < firstCounted && verdict != true && probe.successThreshold <= 1
    dueTime = isEarly ? min(now + max(now - first, Self.minInterval), firstCounted) : now + period
    isInFlight = true
    return true
  }

  /// The probe could not be run.
  mutating func discard() { isInFlight = false }

  /// Returns whether the verdict has changed.
  mutating func record(success: Bool, of probe: Probe) -> Bool {
    isInFlight = false
    guard success || !isEarly else { return false }
    streak = success == lastResult ? streak + 1 : 1
    lastResult = success
    guard verdict != success, streak >= (success ? probe.successThreshold : probe.failureThreshold) else {
      return false
    }
    verdict = success
    return true
  }
}
