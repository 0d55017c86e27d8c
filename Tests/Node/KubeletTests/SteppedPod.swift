import ControllerRuntime
import KubeObject
import KubeTypes

@testable import Kubelet

/// A pod's worker on a scripted runtime. Each call stays in flight until the test completes it.
struct SteppedPod {
  private(set) var worker: PodWorker
  var runtime = ScriptedRuntime()
  private var time = ComponentTime(now: Timestamp(seconds: 100_000), uptime: .zero)
  private(set) var inFlight: [RuntimeCall] = []
  private(set) var observations: [KubeletObservation] = []
  private var timings: PodTimings

  /// Admits a pod. `spec` holds the fields of its spec in YAML's flow style.
  init(_ spec: String) throws {
    let yaml = "{metadata: {name: web, uid: u}, spec: {\(spec)}}"
    worker = PodWorker(Pod(try YAML.parse(Array(yaml.utf8))))
    timings = PodTimings(worker.pod)
    worker.admit(at: time)
    step()
  }

  /// The calls in flight, oldest first, such as `runSandbox` or `startContainer main`.
  var calls: [String] { inFlight.map { $0.container.isEmpty ? $0.name : "\($0.name) \($0.container)" } }

  /// The timeouts of the stops and hooks in flight.
  var timeouts: [Duration] {
    inFlight.compactMap { call -> Duration? in
      switch call.operation {
      case .stopContainer(_, let timeout): return timeout
      case .runHook(_, _, _, let timeout): return timeout
      default: return nil
      }
    }
  }

  var status: PodStatus { PodStatusReport(worker, now: time.now).status(hostIPs: []) }

  private var runtimeState: PodRuntimeState { runtime.pods["u"]?.state ?? PodRuntimeState() }

  // MARK: - Calls

  /// Lets the oldest call take effect, and returns the result that the worker has yet to receive.
  mutating func perform() -> RuntimeResult {
    let call = inFlight.removeFirst()
    return runtime.perform(call, now: time.now)
  }

  mutating func deliver(_ result: RuntimeResult) {
    timings.finish(result.call)
    step { $0.receive(result, &$1) }
  }

  /// Completes the oldest call, if there is one.
  mutating func complete() {
    guard !inFlight.isEmpty else { return }
    let result = perform()
    deliver(result)
  }

  /// Completes calls until none is left, or until this one is the oldest.
  mutating func run(until call: String? = nil) {
    while let oldest = calls.first, oldest != call { complete() }
  }

  /// Lets the oldest call take effect, but tells the worker that it failed, as when the connection breaks.
  mutating func loseResponse() {
    let lastKnown = runtimeState
    let call = perform().call
    deliver(RuntimeResult(call, error: "connection reset", state: lastKnown))
  }

  // MARK: - Events

  /// Shows the worker the runtime's current state.
  mutating func observe() {
    let state = runtimeState
    step { $0.observe(state, &$1) }
  }

  /// Ends the running instance of a container.
  mutating func exit(_ name: String, code: Int) {
    if let index = runtimeState.containers.firstIndex(where: { $0.name == name && $0.isRunning }) {
      let exit = ContainerInstance.Exit(code: code, finishedAt: time.now)
      runtime.pods["u"]?.state.containers[index].exit = exit
    }
    observe()
  }

  mutating func killSandbox() {
    runtime.pods["u"]?.state.sandbox?.isReady = false
    observe()
  }

  /// Gives the pod the status that the worker reports, as a write to the API does.
  mutating func writeStatus() {
    let reported = status
    worker.keep(reported)
  }

  /// Replaces the worker with that of a new kubelet, which finds the status that was written last.
  mutating func restartKubelet() {
    (worker, inFlight) = (PodWorker(worker.pod), [])
    step()
  }

  mutating func delete(gracePeriod: Int? = nil) {
    let deleted = worker.pod.with {
      $0.metadata.deletionTimestamp = Timestamp(seconds: 1)
      $0.metadata.deletionGracePeriodSeconds = gracePeriod
    }
    worker.update(deleted)
    step()
  }

  mutating func advance(seconds: Int64) {
    time.uptime += .seconds(seconds)
    stepWallClock(seconds: seconds)
  }

  /// Moves the wall clock while no time passes.
  mutating func stepWallClock(seconds: Int64) {
    time.now = time.now.adding(seconds: seconds)
    step()
  }

  private mutating func step(_ change: (inout PodWorker, inout PodActions) -> Void = { _, _ in }) {
    var actions = PodActions(worker.pod, at: time)
    change(&worker, &actions)
    worker.step(PodWorker.StartConditions(), &actions)
    timings.note(worker, &actions)
    inFlight += actions.calls
    observations += actions.observations
  }
}
