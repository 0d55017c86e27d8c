internal import ControllerRuntime
package import DeviceAllocation
internal import KubeHelpers
internal import KubeObject
package import KubeTypes

extension Kubelet {
  /// The pods that have been admitted and have not ended, and their devices.
  package var podResources: (pods: [Pod], devices: DeviceManager) {
    let workers = entries.sorted { $0.key < $1.key }.map(\.value.worker)
    return (workers.filter { $0.startTime != nil && !$0.hasEnded && !$0.pod.isTerminal }.map(\.pod), devices)
  }

  /// Without the resources of device plugins: the device manager knows better what is free of those.
  func allocatableForAdmission(on node: Node) -> FieldMap<Quantity> {
    var allocatable = registration.description.allocatable(of: node)
    for resource in registration.deviceAmounts.keys { allocatable[resource] = nil }
    return allocatable
  }

  /// Lets the device manager make up for a lost checkpoint with the first Node, or with its absence.
  mutating func recoverDeviceResources(from node: Node?, at time: ComponentTime) {
    guard !devices.hasSeenNode else { return }
    let names = (node?.annotations[NodeRegistration.deviceAnnotation] ?? "").split(separator: ",")
      .prefix(NodeRegistration.maxAnnotatedResources).map { String($0) }
    devices.recover(resources: names.filter(NameRules.isExtendedResource), at: time.uptime)
  }

  /// Likewise with the runtime's first list. Each of these pods is later either admitted or ended, even as an orphan.
  mutating func recoverDeviceHolders(among pods: [RuntimePod]) {
    var names: [String: String] = [:]
    for pod in pods where pod.state.mayUseDevices && entries[pod.uid]?.hasRequestedDevices != true {
      names[pod.uid] = "\(pod.namespace)/\(pod.name)"
    }
    devices.recover(runningPods: names)
  }

  /// Asks for the devices of an admitted pod, as soon as the runtime has said whether it runs already.
  mutating func requestDevices(for entry: inout Entry) {
    guard !entry.hasRequestedDevices, entry.worker.startTime != nil, let runtime = entry.worker.runtime
    else { return }
    entry.hasRequestedDevices = true
    let (pod, isRunning) = (entry.worker.pod, runtime.mayUseDevices)
    guard isRunning || (entry.worker.ending == nil && !pod.isTerminal) else { return }
    devices.add(
      podUID: pod.uid, name: pod.key.description,
      requests: devices.addingCPUs(of: pod, to: DeviceRequest.all(of: pod)), isRunning: isRunning)
  }

  func addingDevices(to call: RuntimeCall) -> RuntimeCall {
    guard case .createContainer = call.operation else { return call }
    var call = call
    call.devices = devices.devices(ofPod: call.podUID, container: call.container)
    return call
  }

  /// Frees the devices of pods that the checkpoint names, and that neither the API nor the runtime has.
  mutating func releaseDevicesOfLostPods() {
    guard hasListedPods, let staticPods else { return }
    for uid in devices.recordedPodUIDs
    where entries[uid] == nil && !staticPods.contains(where: { $0.uid == uid }) {
      devices.release(podUID: uid)
    }
  }

  /// Returns whether the device manager had anything to say.
  mutating func applyDeviceOutputs(at time: ComponentTime, _ effects: inout KubeletEffects) -> Bool {
    guard !devices.isIdle else { return false }
    if let node = registration.node {
      devices.forgetExpiredResources { (node.status.capacity[$0]?.sign ?? 0) != 0 }
    }
    let outputs = devices.takeOutputs()
    for output in outputs {
      switch output {
      case .effect(let effect):
        effects.devices.append(effect)
      case .wake(let uptime):
        effects.timers.append((.node, uptime))
      case .capacityChanged:
        registration.deviceAmounts = devices.amounts
        registration.markDirty(&effects)
      case .podChanged(let uid):
        let health = devices.health(ofPod: uid, reported: entries[uid]?.worker.deviceHealth ?? [:])
        step(uid, at: time, &effects) { entry, actions in
          if exchange(&entry.worker.deviceHealth, with: health) != health { actions.changesStatus = true }
        }
      case .podWarned(let uid, let message):
        step(uid, at: time, &effects) { $1.event(.warning, "WaitingForDevices", message) }
      case .podFailed(let uid, let cause):
        reject(uid, .unexpected(cause), at: time, &effects)
      case .podRejected(let uid, let rejection):
        reject(uid, rejection, at: time, &effects)
      }
    }
    return !outputs.isEmpty
  }

  private mutating func reject(
    _ uid: String, _ rejection: PodRejection, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    let failure = PodWorker.Failure(reason: rejection.reason.rawValue, message: rejection.message)
    step(uid, at: time, &effects) { entry, actions in
      if entry.worker.ending == nil { entry.worker.reject(failure, &actions) }
    }
  }
}

extension PodRuntimeState {
  fileprivate var mayUseDevices: Bool { sandbox?.isReady == true || containers.contains(where: \.isRunning) }
}
