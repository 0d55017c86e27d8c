internal import ControllerRuntime
internal import DeviceAllocation
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import SelfFencing

extension Kubelet {
  /// Applies a change to a pod's entry, lets its worker take the next step, and passes on what follows.
  /// - Parameter mayBeEcho: The cause is a new version of the pod that may only show our own write of its status.
  mutating func step(
    _ uid: String, at time: ComponentTime, _ effects: inout KubeletEffects, mayBeEcho: Bool = false,
    _ change: (inout Entry, inout PodActions) -> Void
  ) {
    guard var entry = entries.removeValue(forKey: uid) else { return }
    let (hadEnded, wasTornDown) = (entry.worker.hasEnded, entry.worker.isTornDown)
    var actions = PodActions(entry.worker.pod, at: time)
    actions.maxRestartDelay = settings.maxRestartDelay
    change(&entry, &actions)
    requestDevices(for: &entry)
    requestClaims(for: entry)
    entry.worker.holdsClaims = entry.hasClaims && claims.holdsClaims(podUID: uid)
    entry.predecessors.removeAll { uid in
      // The pod that waits may be the driver that has to unprepare those claims.
      entries[uid].map { $0.worker.hasEnded && (!$0.worker.isRemoved || $0.worker.holdsClaims) } ?? true
    }
    if orphans != nil, !entry.isLarge || actions.hasReached(entry.budget.nextStepTime) {
      entry.worker.step(startConditions(of: entry), &actions)
      entry.budget.nextStepTime = time.uptime + stepPause(of: entry)
    }
    entry.timings.note(entry.worker, &actions)
    effects.calls += actions.calls.map { addingClaims(to: addingDevices(to: $0), of: entry) }
    effects.observations += actions.observations
    let events = actions.events.filter { entry.budget.takeEvent($0.type, at: time.uptime) }
    if !entry.isOrphan { record(events, about: entry.worker.pod, &effects) }
    let hasEnded = entry.worker.hasEnded
    if hasEnded {
      devices.release(podUID: uid)
      releaseClaims(of: entry)
    } else if entry.worker.ending != nil {
      devices.stop(podUID: uid)
    }
    // The scheduler gives away the room of a pod as soon as the API shows it as finished or gone.
    if hasEnded || entry.worker.isRemoved || entry.worker.pod.isTerminal, admission.release(uid) {
      needsReview = true
    }
    if hasEnded, !hadEnded { needsReview = true }
    // A set-up of its volumes may be in flight when a pod ends, so they are in use until it is torn down.
    if entry.worker.isTornDown, !wasTornDown,
      !entry.references.attachable.isEmpty || !entry.references.hasVolumes
    {
      registration.markDirty(&effects)
    }
    guard !entry.worker.isGone else {
      needsReview = true
      return
    }
    if !mayBeEcho || actions.changesStatus || !actions.calls.isEmpty { entry.sentStatus = nil }
    if actions.changesStatus { noteStatusChange(&entry, at: time, &effects) }
    if let pending = entry.wakeTime, pending <= time.uptime { entry.wakeTime = nil }
    let wakeTime = actions.wakeTime.map { min($0, time.uptime + KubeletEffects.timerHorizon) }
    if let wakeTime, entry.wakeTime.map({ wakeTime < $0 }) ?? true {
      entry.wakeTime = wakeTime
      effects.timers.append((.pod(uid: uid), wakeTime))
    }
    entries[uid] = entry
  }

  mutating func stepAll(
    at time: ComponentTime, _ effects: inout KubeletEffects, _ change: (inout Entry, inout PodActions) -> Void
  ) {
    for uid in entries.keys.sorted() { step(uid, at: time, &effects, change) }
  }

  /// Goes on with whatever has waited for another pod, or for the first lists.
  mutating func review(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard canAdmit else { return }
    removeOrphans(at: time, &effects)
    addStaticPods(at: time, &effects)
    releaseDevicesOfLostPods()
    releaseClaimsOfLostPods()
    for pod in staticPods ?? [] where entries[pod.uid]?.awaitsAdmission == true {
      let node = registration.node ?? registration.newNode(at: time)
      decideAdmission(of: pod.uid, on: node, isCurrent: true, at: time, &effects)
    }
    // As upstream: by priority, then Guaranteed pods first, then by the length of the wait.
    let resizes = entries.values.compactMap { entry -> (Int, Int, Duration, String)? in
      guard let pod = entry.worker.resize.wanted else { return nil }
      let quality = pod.qualityOfService == .guaranteed ? 0 : 1
      return (-(pod.spec.priority ?? 0), quality, entry.worker.resize.heldSince ?? time.uptime, pod.uid)
    }
    for (_, _, _, uid) in resizes.sorted(by: <) { decideResize(of: uid, at: time, &effects) }
    admitWaitingPods(at: time, &effects)
    for uid in entries.filter({ !$0.value.predecessors.isEmpty }).keys.sorted() {
      step(uid, at: time, &effects) { _, _ in }
    }
  }

  /// Large pods divide one share of the thread among them, however many there are.
  func stepPause(of entry: Entry) -> Duration {
    guard entry.isLarge else { return .zero }
    let uid = entry.worker.pod.uid
    let others = entries.count { $0.value.isLarge && $0.key != uid && !$0.value.worker.pod.isTerminal }
    return PodBudget.stepPause * (entry.worker.containers.count * (others + 1))
  }

  private func startConditions(of entry: Entry) -> PodWorker.StartConditions {
    let runtime = registration.health.runtime
    return PodWorker.StartConditions(
      mayStart: entry.references.isComplete && entry.predecessors.isEmpty && runtime?.runtimeProblem == nil
        && shutdown == nil && devices.mayStart(podUID: entry.worker.pod.uid)
        && (entry.isStatic || bootGate.mayStart(entry.worker.pod)),
      awaitsClaims: awaitsClaims(entry),
      networkProblem: runtime?.networkProblem, podCIDRs: podCIDRs,
      staleAddresses: registration.staleAddresses,
      runtimeHandler: entry.references.runtimeHandler)
  }

  private func record(_ events: [PodActions.Event], about pod: Pod, _ effects: inout KubeletEffects) {
    for event in events where event.type == .warning || settings.recordsNormalEvents {
      var recorded = RecordedEvent(
        pod, event.type, reason: event.reason, message: event.message, source: "kubelet")
      (recorded.host, recorded.subject.fieldPath) = (name, event.fieldPath)
      recorded.annotations = event.annotations
      effects.events.append(recorded)
    }
  }

  /// A static pod has no object in the API that would keep its status, so its worker does.
  private mutating func noteStatusChange(
    _ entry: inout Entry, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    entry.isStatusFutile = false
    guard entry.isStatic else { return entry.gate.markDirty(&effects) }
    guard entry.worker.runtime != nil, !entry.awaitsAdmission else { return }
    entry.worker.keep(
      PodStatusReport(entry.worker, now: time.now).status(hostIPs: registration.description.addresses))
    mirrors[entry.worker.pod.key]?.gate.markDirty(&effects)
  }
}
