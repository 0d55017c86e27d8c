internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes

/// Checks each start of a sandbox or a container at the moment at which it takes effect. Nothing here is relaxed.
struct StartCheck {
  private let call: RuntimeCall
  private let machine: SimulatedMachine
  private let audit: Audit

  init(_ call: RuntimeCall, on machine: SimulatedMachine, _ audit: Audit) {
    self.call = call
    self.machine = machine
    self.audit = audit
  }

  private var record: ContainerHistory.PodRecord { audit.containers[call.podUID] }

  func check(before: PodRuntimeState) {
    let now = machine.runtime.state(of: call.podUID)
    switch call.operation {
    case .runSandbox where now.sandbox?.id != before.sandbox?.id && before.sandbox?.isReady == true:
      violate(.singleInstance, "got a second sandbox")
    case .startContainer(let id):
      guard let instance = now.containers.first(where: { $0.id == id }), instance.startedAt != nil,
        before.containers.contains(where: { $0.id == id && $0.startedAt == nil })
      else { return }
      checkSingleInstance(instance, before)
      checkUnfinished(instance)
      checkOrder(instance)
      if !machine.runtime.hasVolumes(of: call.podUID) {
        violate(.mounts, "started \(instance.name) without volumes")
      }
    default:
      break
    }
  }

  private func checkSingleInstance(_ instance: ContainerInstance, _ before: PodRuntimeState) {
    if instance.attempt > 0 { audit.world.reach(.containerRestarted) }
    if before.containers.contains(where: { $0.name == instance.name && $0.isRunning }) {
      violate(.singleInstance, "runs \(instance.name) twice")
    }
    guard call.pod.name.hasPrefix(StaticPodWorkload.name) else { return }
    let hasPredecessor = machine.runtime.inventory.contains {
      $0.name == call.pod.name && $0.uid != call.podUID && $0.state.containers.contains(where: \.isRunning)
    }
    if hasPredecessor { violate(.singleInstance, "started beside the pod of its former manifest") }
  }

  private func checkUnfinished(_ instance: ContainerInstance) {
    if record.hasEnded {
      return violate(.finishedPod, "started \(instance.name) after its phase was terminal")
    }
    let spec = call.pod.spec
    let hasFinished: Bool
    if let container = spec.initContainers.first(where: { $0.name == instance.name }) {
      guard container.restartPolicy != .always else { return }
      // An init container that has succeeded runs again in each new sandbox, and only there.
      let ended = record.runs(of: instance.name).filter { $0.instance.exit != nil }.map(\.instance)
      if ended.contains(where: { $0.exit?.code == 0 }) { audit.world.reach(.initRepeatedInNewSandbox) }
      hasFinished = ended.contains {
        $0.exit?.code == 0 ? $0.sandboxID == instance.sandboxID : spec.restartPolicy == .never
      }
    } else {
      let isEphemeral = !spec.containers.contains { $0.name == instance.name }
      hasFinished = record.hasFinished(instance.name, policy: isEphemeral ? .never : spec.restartPolicy)
    }
    if hasFinished { violate(.finishedPod, "started \(instance.name) again after it had finished") }
  }

  /// In its sandbox, each init container before it has succeeded and each sidecar before it has started (KEP-753).
  private func checkOrder(_ instance: ContainerInstance) {
    let spec = call.pod.spec
    guard !spec.ephemeralContainers.contains(where: { $0.name == instance.name }) else { return }
    for container in spec.initContainers.prefix(while: { $0.name != instance.name }) {
      let runs = record.runs(of: container.name).filter { $0.instance.sandboxID == instance.sandboxID }
      let isDone =
        container.restartPolicy == .always
        ? runs.contains { $0.hasStarted && ($0.hasPassedStartupProbe || container.startupProbe == nil) }
        : runs.contains { $0.instance.exit?.code == 0 }
      if !isDone {
        violate(.containerOrder, "started \(instance.name) without waiting for \(container.name)")
      }
    }
    if record.isStoppingSidecars, spec.containers.contains(where: { $0.name == instance.name }) {
      violate(.containerOrder, "started \(instance.name) after a sidecar was told to stop")
    }
  }

  private func violate(_ invariant: Invariant, _ problem: String) {
    audit.world.violate(invariant, "pod \(call.pod.name) on \(machine.name) \(problem)", about: call.pod.name)
  }
}
