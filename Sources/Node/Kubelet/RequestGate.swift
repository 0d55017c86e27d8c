internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import Timing

/// Lets one task have one request at a time, each based on an object that shows the task's last write.
struct RequestGate: Sendable {
  enum Outcome {
    /// The object has changed, by this write or by somebody else's, so the watch is going to deliver it.
    case superseded
    /// No further request follows from this one.
    case settled
    /// The task can go on at once.
    case progressed
    case failed

    /// For a write that was based on this resource version.
    init(_ response: APIResponse, sentVersion: String) {
      switch response {
      case .success(let object): self = object.resourceVersion == sentVersion ? .settled : .superseded
      case .failure(let status): self = status.code == 404 || status.code == 409 ? .superseded : .failed
      }
    }

    /// For a write of a pod's status. The API server leaves out a pod IP while another node has it, and no event
    /// says when it is free. So a write that has changed nothing is repeated while the addresses differ.
    /// `stored` comes from the watch, because the response has only metadata.
    init(_ response: APIResponse, sentVersion: String, stored: Pod?, wanted: @autoclosure () -> PodStatus?) {
      self.init(response, sentVersion: sentVersion)
      guard self == .settled, let status = wanted() else { return }
      if status.podIPs != stored?.status.podIPs { self = .failed }
    }
  }

  private enum State {
    case idle
    case queued
    case inFlight(hasSeenChange: Bool)
    case awaitingWatch
    case backingOff(until: Duration)
  }

  private let task: KubeletTask
  private var state = State.idle
  /// Something has changed since the last request was built.
  private var isDirty = false
  private var pauseEnd: Duration?
  private(set) var failures = 0

  init(_ task: KubeletTask) { self.task = task }

  mutating func markDirty(_ effects: inout KubeletEffects) {
    isDirty = true
    guard case .idle = state, pauseEnd == nil else { return }
    state = .queued
    effects.readyTasks.append(task)
  }

  mutating func objectChanged(_ effects: inout KubeletEffects) {
    if case .inFlight = state { state = .inFlight(hasSeenChange: true) }
    if case .awaitingWatch = state { state = .idle }
    markDirty(&effects)
  }

  /// Returns whether it is the task's turn. If so, it must call `send` if it has a request.
  mutating func take() -> Bool {
    guard case .queued = state else { return false }
    (state, isDirty) = (.idle, false)
    return true
  }

  mutating func send() { state = .inFlight(hasSeenChange: false) }

  /// Holds back the request after the one in flight until that uptime.
  mutating func pause(until uptime: Duration, _ effects: inout KubeletEffects) {
    pauseEnd = uptime
    effects.timers.append((task, uptime))
  }

  mutating func finish(_ outcome: Outcome, at uptime: Duration, _ effects: inout KubeletEffects) {
    guard case .inFlight(let hasSeenChange) = state else { return }
    failures = outcome == .failed ? failures + 1 : 0
    switch outcome {
    case .failed:
      let retryTime = uptime + Backoff.request.delay(afterFailures: failures)
      state = .backingOff(until: retryTime)
      effects.timers.append((task, retryTime))
    case .superseded where !hasSeenChange:
      state = .awaitingWatch
    case .superseded, .settled, .progressed:
      state = .idle
      if isDirty || outcome == .progressed { markDirty(&effects) }
    }
  }

  mutating func wake(at uptime: Duration, _ effects: inout KubeletEffects) {
    if let end = pauseEnd, end <= uptime {
      pauseEnd = nil
      if isDirty { markDirty(&effects) }
    }
    guard case .backingOff(let retryTime) = state, retryTime <= uptime else { return }
    state = .idle
    markDirty(&effects)
  }
}
