internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes

/// Checks each decision of a kubelet that ends a running container. There must be a reason for it in the world, and
/// a restart of the kubelet or of the runtime is none. A deleted pod gets its grace period, and its sidecars stop last.
struct StopCheck {
  private let call: RuntimeCall
  private let machine: SimulatedMachine
  private let audit: Audit

  init(_ call: RuntimeCall, on machine: SimulatedMachine, _ audit: Audit) {
    self.call = call
    self.machine = machine
    self.audit = audit
  }

  private var record: ContainerHistory.PodRecord { audit.containers[call.podUID] }
  private var state: PodRuntimeState { machine.runtime.state(of: call.podUID) }
  private var running: [ContainerInstance] { state.containers.filter(\.isRunning) }

  func check() {
    switch call.operation {
    case .stopContainer(let id, let timeout):
      for instance in running where instance.id == id { checkStop(of: instance, within: timeout) }
    case .runHook(let id, .preStop, _, let timeout):
      for instance in running where instance.id == id { checkStop(of: instance, within: timeout ?? .zero) }
    case .removeContainer(let id):
      for instance in running where instance.id == id { checkStop(of: instance, within: .zero) }
    case .stopSandbox:
      for instance in running { checkStop(of: instance, within: .zero) }
    case .removeSandboxes:
      if call.pod.spec.nodeName.isEmpty { audit.world.reach(.orphanRemoved) }
      for instance in running { checkStop(of: instance, within: .zero) }
    case .tearDownVolumes:
      if let instance = running.first { violate(.mounts, "loses its volumes while \(instance.name) runs") }
    default:
      break
    }
  }

  private func checkStop(of instance: ContainerInstance, within timeout: Duration) {
    if record.run(instance.id)?.hasFailed == true { return audit.world.reach(.stopAfterFailedProbe) }
    guard state.sandbox?.id == instance.sandboxID, state.sandbox?.isReady == true else { return }
    guard let json = audit.history.current(call.podUID) else {
      let isWanted = machine.manifests.contains { $0.spec.containers[0].image == instance.image }
      if call.pod.name.hasPrefix(StaticPodWorkload.name), isWanted {
        violate(.undisturbed, "is stopped for no reason")
      }
      return
    }
    let pod = Pod(json)
    if PodFacts(json).isTerminal || isOutdated(instance, in: pod) { return }
    let isOver = isPastDeadline(pod) || hasCompleted(pod.spec)
    guard isOver || pod.isDeleting else {
      return violate(.undisturbed, "has \(instance.name) stopped for no reason")
    }
    let (seconds, _) = timeout.components
    // The deletion timestamp is the end of the grace period. It and the timeout are both rounded down.
    if !isOver, let end = pod.metadata.deletionTimestamp, audit.cluster.now.adding(seconds: seconds + 1) < end
    {
      violate(.gracePeriod, "has \(instance.name) killed in \(timeout.text), before \(end.text)")
    }
    // Only signals have an order. All preStop hooks begin together.
    if case .runHook = call.operation { return }
    // When the grace period is over, all that still runs is stopped at once.
    if timeout > .seconds(2) { checkOrder(of: instance, pod.spec) }
  }

  private func isOutdated(_ instance: ContainerInstance, in pod: Pod) -> Bool {
    guard let container = pod.spec.containers.first(where: { $0.name == instance.name }) else { return false }
    return container.image != instance.image
      || (!container.resizePolicy.isEmpty && record.mayNeedResize(instance, to: container.resources))
  }

  /// A deadline counts from a time of day, so after a step of the clock it may be over at any moment.
  private func isPastDeadline(_ pod: Pod) -> Bool {
    guard let seconds = pod.spec.activeDeadlineSeconds else { return false }
    guard !machine.hasSteppedClock, let start = pod.status.startTime ?? pod.metadata.creationTimestamp else {
      return true
    }
    return audit.cluster.now.seconds >= start.seconds + Int64(seconds)
  }

  private func hasCompleted(_ spec: PodSpec) -> Bool {
    func hasEnded(_ container: Container, successfully: Bool? = nil) -> Bool {
      guard let code = record.runs(of: container.name).last?.instance.exit?.code else { return false }
      return successfully.map { $0 == (code == 0) } ?? true
    }
    switch spec.restartPolicy {
    case .never:
      return spec.containers.allSatisfy { hasEnded($0) }
        || spec.initContainers.contains { $0.restartPolicy != .always && hasEnded($0, successfully: false) }
    case .onFailure: return spec.containers.allSatisfy { hasEnded($0, successfully: true) }
    default: return false
    }
  }

  /// A sidecar stops after the regular containers and the sidecars that started after it (KEP-753).
  private func checkOrder(of instance: ContainerInstance, _ spec: PodSpec) {
    let sidecars = spec.initContainers.filter { $0.restartPolicy == .always }
    let names = (sidecars + spec.containers).map(\.name)
    guard let index = sidecars.firstIndex(where: { $0.name == instance.name }) else { return }
    audit.world.reach(.sidecarStoppedLast)
    audit.containers[call.podUID].isStoppingSidecars = true
    guard let later = running.first(where: { names[(index + 1)...].contains($0.name) }) else { return }
    violate(.containerOrder, "has \(instance.name) stopped while \(later.name) runs")
  }

  private func violate(_ invariant: Invariant, _ problem: String) {
    audit.world.violate(invariant, "pod \(call.pod.name) on \(machine.name) \(problem)", about: call.pod.name)
  }
}
