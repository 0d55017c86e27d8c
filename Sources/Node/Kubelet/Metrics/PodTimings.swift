internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Times a pod's start and its syncs. A sync lasts from a call for the pod until none is in flight any more, and so
/// covers what one pass of upstream's pod worker does. Probes, hooks and reads do not count.
struct PodTimings: Sendable {
  private var firstSeen: Duration?
  /// Its start has been observed, or was the work of an earlier kubelet.
  private var hasStarted: Bool
  private var syncedGeneration: Int?
  private var sync: (operation: String, start: Duration)?
  private var callsInFlight = 0

  init(_ pod: Pod) { hasStarted = pod.status.startTime != nil }

  mutating func finish(_ call: RuntimeCall) {
    if Self.counts(call) { callsInFlight = max(callsInFlight - 1, 0) }
  }

  /// Call it after each step of the worker.
  mutating func note(_ worker: PodWorker, _ actions: inout PodActions) {
    let now = actions.time.uptime
    let seen = firstSeen ?? now
    firstSeen = seen
    if !hasStarted, actions.changesStatus, worker.startTime != nil,
      worker.containers.allSatisfy({ $0.container.role != .regular || $0.current?.startedAt != nil })
    {
      hasStarted = true
      // A static pod has no status that would tell that it has run before.
      let isNew = worker.containers.contains {
        $0.current?.startedAt.map(actions.time.uptime(at:)) ?? .zero >= seen
      }
      if isNew { actions.observations.append(.podStarted(after: now - seen)) }
    }
    callsInFlight += actions.calls.count(where: Self.counts)
    if callsInFlight == 0, let (operation, start) = sync.take() {
      actions.observations.append(.podSynced(operation: operation, duration: now - start))
    } else if callsInFlight > 0, sync == nil {
      let generation = worker.pod.metadata.generation
      let former = exchange(&syncedGeneration, with: generation)
      let operation = former == nil ? "create" : former == generation ? "sync" : "update"
      sync = (worker.ending == nil ? operation : "kill", now)
    }
  }

  private static func counts(_ call: RuntimeCall) -> Bool {
    switch call.operation {
    case .inspect, .probe, .runHook: false
    default: true
    }
  }
}
