internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

extension Kubelet.Entry {
  mutating func takeRequest(on node: NodeDescription, canAdmit: Bool, now: Timestamp) -> APIRequest? {
    guard gate.take(), let (kind, next) = nextRequest(on: node, canAdmit: canAdmit, now: now) else {
      return nil
    }
    request = kind
    // The response confirms this, unless the status has changed in the meantime.
    if case .status = kind { isStatusFutile = true }
    gate.send()
    return next
  }

  /// The pod's status, or nil if this kubelet has nothing to say about it.
  func status(on node: NodeDescription, now: Timestamp) -> PodStatus? {
    guard let runtime = worker.runtime, !awaitsAdmission else { return nil }
    // The record of a pod that finished before this kubelet saw it is complete, and the runtime may have lost it.
    if worker.pod.isTerminal, runtime.containers.isEmpty { return nil }
    return PodStatusReport(worker, now: now).status(hostIPs: node.addresses)
  }

  private mutating func nextRequest(on node: NodeDescription, canAdmit: Bool, now: Timestamp) -> (
    Request, APIRequest
  )? {
    let pod = worker.pod
    guard !worker.isRemoved else { return nil }
    if isStatic { return references.nextRequest.map { (.reference, $0) } }
    if awaitsAdmission {
      return canAdmit
        ? (.nodeForAdmission, .get(Node.resource, ObjectKey(namespace: "", name: node.name))) : nil
    }
    guard worker.runtime != nil else { return nil }
    let other = requestBesideStatus
    if let other, isStatusFutile || (!worker.hasEnded && references.problem == nil) { return other }
    if let sent = sentStatus.take(), sent == pod.status { return other }
    if let status = status(on: node, now: now), status != pod.status {
      // Readiness gates and init containers make a status depend on the one before it.
      if status.phase == .running, pod.spec.readinessGates.isEmpty, pod.spec.initContainers.isEmpty {
        sentStatus = status
      }
      return (.status(sentVersion: pod.resourceVersion), .updateStatus(pod.with { $0.status = status }))
    }
    return other
  }

  fileprivate var requestBesideStatus: (Request, APIRequest)? {
    guard worker.hasEnded else { return references.nextRequest.map { (.reference, $0) } }
    let pod = worker.pod
    // The terminal status comes first: the Job controller counts a pod by it.
    guard pod.isDeleting, pod.isTerminal, worker.isTornDown, !isDeleted,
      // With neither a grace period nor a finalizer, its deletion was interrupted between its two writes.
      pod.metadata.deletionGracePeriodSeconds != 0 || pod.metadata.finalizers.isEmpty
    else { return nil }
    return (.deletion, .delete(pod, gracePeriodSeconds: 0))
  }
}

extension Kubelet {
  mutating func receive(
    _ response: APIResponse, forPod uid: String, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    guard let request = entries[uid]?.request, let pod = entries[uid]?.worker.pod else { return }
    entries[uid]?.request = nil
    let outcome: RequestGate.Outcome
    switch request {
    case .nodeForAdmission:
      if case .success(let node) = response {
        decideAdmission(of: uid, on: Node(node), isCurrent: true, at: time, &effects)
      }
      outcome = (try? response.get()) == nil ? .failed : .progressed
    case .reference:
      outcome = receiveReference(response, forPod: uid, at: time, &effects)
    case .status(let sentVersion):
      if let entry = entries[uid], entry.isLarge {
        let pause = min(stepPause(of: entry) * PodBudget.statusPauseFactor, KubeletEffects.timerHorizon)
        entries[uid]?.gate.pause(until: time.uptime + pause, &effects)
      }
      let written = RequestGate.Outcome(
        response, sentVersion: sentVersion, stored: pod,
        wanted: pod.isTerminal ? nil : entries[uid]?.status(on: registration.description, now: time.now))
      let isInvalid = if case .failure(let status) = response { status.code == 422 } else { false }
      if written != .settled, !isInvalid { entries[uid]?.isStatusFutile = false }
      // No watch event follows a write that has changed nothing.
      outcome = written == .settled && entries[uid]?.requestBesideStatus != nil ? .progressed : written
    case .deletion:
      let hasFailed = RequestGate.Outcome(response, sentVersion: "") == .failed
      entries[uid]?.isDeleted = !hasFailed
      outcome = hasFailed ? .failed : .settled
    }
    // An outage shows in the log of the Lease, once for all pods.
    if case .failure(let status) = response, [400, 403, 422].contains(status.code),
      entries[uid]?.gate.failures == 0
    {
      effects.logs.append(
        (.warning, "a request for pod \(pod.namespace)/\(pod.name) was refused: \(status.message)"))
    }
    entries[uid]?.gate.finish(outcome, at: time.uptime, &effects)
  }

  private mutating func receiveReference(
    _ response: APIResponse, forPod uid: String, at time: ComponentTime, _ effects: inout KubeletEffects
  ) -> RequestGate.Outcome {
    step(uid, at: time, &effects) { entry, actions in
      let former = entry.references.problem
      entry.references.receive(response)
      if let problem = entry.references.problem, problem != former {
        actions.event(.warning, problem.reason, problem.message)
      }
    }
    if entries[uid]?.references.hasVolumes == true { registration.markDirty(&effects) }
    return entries[uid]?.references.problem == nil ? .progressed : .failed
  }
}
