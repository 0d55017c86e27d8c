internal import ControllerRuntime
internal import DeviceAllocation
internal import KubeHelpers
internal import KubeTypes

extension Kubelet {
  /// Tells the claim manager of an admitted pod, as soon as the runtime has said whether it runs already. One that
  /// does not waits for its volumes first, as upstream, so that no device is prepared for a pod that cannot start.
  mutating func requestClaims(for entry: Entry) {
    guard preparesClaims(of: entry), entry.worker.startTime != nil, let runtime = entry.worker.runtime else {
      return
    }
    let (pod, isReserved) = (entry.worker.pod, !entry.worker.isRemoved && !entry.worker.pod.isTerminal)
    let isRunning = runtime.sandbox?.isReady == true
    guard !entry.worker.hasEnded, isRunning || entry.worker.volumes.areSetUp else { return }
    claims.update(pod, isRunning: isRunning, isReserved: isReserved)
  }

  /// Lets go of the claims of a pod that has ended, once its sandbox is stopped. A network driver takes its interface
  /// back at that stop, and only if it still knows the claim. An orphan may have claims, although its spec is unknown.
  mutating func releaseClaims(of entry: Entry) {
    guard entry.hasClaims || entry.isOrphan else { return }
    let uid = entry.worker.pod.uid
    if entry.worker.isTerminated { claims.release(podUID: uid) } else { claims.stop(podUID: uid) }
  }

  /// Likewise for the pods that the checkpoint names, and that neither the API nor the runtime has.
  mutating func releaseClaimsOfLostPods() {
    guard hasListedPods, orphans?.isEmpty == true else { return }
    for uid in claims.recordedPodUIDs where entries[uid] == nil { claims.release(podUID: uid) }
  }

  func awaitsClaims(_ entry: Entry) -> Bool {
    preparesClaims(of: entry) && !claims.isReady(podUID: entry.worker.pod.uid)
  }

  private func preparesClaims(of entry: Entry) -> Bool {
    entry.hasClaims && !settings.capabilities.assignsDevices
  }

  func addingClaims(to call: RuntimeCall, of entry: Entry) -> RuntimeCall {
    guard preparesClaims(of: entry), case .createContainer(let container, _, _, _) = call.operation else {
      return call
    }
    var call = call
    call.devices.claims = claims.records(ofPod: call.podUID, container: container.spec)
    // A pod has a sandbox before its claims are prepared only if the checkpoint was lost.
    let mappings = call.pod.status.extendedResourceClaimStatus?.requestMappings ?? []
    let usesClaims =
      !container.spec.resources.claims.isEmpty || mappings.contains { $0.containerName == container.name }
    if usesClaims, awaitsClaims(entry) {
      call.devices.problem = "waiting for the pod's resource claims to be prepared"
    }
    return call
  }

  /// Returns whether the claim manager had anything to say.
  mutating func applyClaimOutputs(at time: ComponentTime, _ effects: inout KubeletEffects) -> Bool {
    guard !claims.isIdle else { return false }
    let outputs = claims.takeOutputs(at: time.uptime)
    for output in outputs {
      switch output {
      case .effect(let effect): effects.claims.append(effect)
      case .wake(let uptime): effects.timers.append((.node, uptime))
      case .podChanged(let uid): step(uid, at: time, &effects) { $1.changesStatus = true }
      case .podWarned(let uid, let operation, let problem):
        let reason =
          operation == .prepare ? "FailedPrepareDynamicResources" : "FailedUnprepareDynamicResources"
        let cause = operation == .prepare ? "prepare dynamic resources: \(problem)" : problem
        let message = "Failed to \(operation) dynamic resources: \(cause)"
        if entries[uid]?.worker.isRemoved ?? true {
          effects.logs.append((.warning, "deleted pod \(uid): \(message)"))
        }
        step(uid, at: time, &effects) { $1.event(.warning, reason, message) }
      }
    }
    return !outputs.isEmpty
  }
}
