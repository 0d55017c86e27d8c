internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

extension Kubelet.Entry {
  mutating func takeRequest(on node: NodeDescription, isRegistered: Bool, now: Timestamp) -> APIRequest? {
    guard gate.take(), let (kind, next) = nextRequest(on: node, isRegistered: isRegistered, now: now) else {
      return nil
    }
    request = kind
    gate.send()
    return next
  }

  private func nextRequest(on node: NodeDescription, isRegistered: Bool, now: Timestamp) -> (
    Request, APIRequest
  )? {
    let pod = worker.pod
    guard !worker.isRemoved else { return nil }
    if awaitsAdmission {
      return isRegistered
        ? (.nodeForAdmission, .get(Node.resource, ObjectKey(namespace: "", name: node.name))) : nil
    }
    guard worker.runtime != nil else { return nil }
    let lookup = worker.hasEnded ? nil : volumes.nextRequest
    if let lookup, volumeProblem == nil { return (.volume, lookup) }
    // The record of a pod that finished before this kubelet saw it is complete, and the runtime may have lost it.
    let isOnRecord = pod.isTerminal && worker.runtime?.containers.isEmpty == true
    if !isOnRecord {
      let status = PodStatusReport(worker, now: now).status(hostIP: node.address.text)
      if status != pod.status {
        return (.status(sentVersion: pod.resourceVersion), .updateStatus(pod.with { $0.status = status }))
      }
    }
    if let lookup { return (.volume, lookup) }
    // The terminal status comes first: the Job controller counts a pod by it.
    guard pod.isDeleting, pod.isTerminal, worker.isTornDown, !isDeleted,
      pod.metadata.deletionGracePeriodSeconds != 0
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
      if case .success(let node) = response { decideAdmission(of: pod, on: Node(node), at: time, &effects) }
      outcome = (try? response.get()) == nil ? .failed : .progressed
    case .volume:
      outcome = receiveVolume(response, forPod: uid, at: time, &effects)
    case .status(let sentVersion):
      outcome = RequestGate.Outcome(response, sentVersion: sentVersion)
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

  private mutating func decideAdmission(
    of pod: Pod, on node: Node, at time: ComponentTime, _ effects: inout KubeletEffects
  ) {
    guard entries[pod.uid]?.awaitsAdmission == true else { return }
    let obstacle = admission.obstacle(to: pod, on: node, registration.description)
    if obstacle == nil { admission.reserve(pod) }
    step(pod.uid, at: time, &effects) { entry, actions in
      if let obstacle { entry.worker.reject(obstacle, &actions) } else { entry.worker.admit(at: time) }
    }
  }

  private mutating func receiveVolume(
    _ response: APIResponse, forPod uid: String, at time: ComponentTime, _ effects: inout KubeletEffects
  ) -> RequestGate.Outcome {
    var problem: String?
    var isComplete = false
    step(uid, at: time, &effects) { entry, actions in
      problem = entry.volumes.receive(response)
      if let problem, problem != entry.volumeProblem {
        actions.event(.warning, "FailedMount", "Unable to attach or mount volumes: \(problem)")
      }
      entry.volumeProblem = problem
      isComplete = entry.volumes.isComplete
    }
    if isComplete { registration.gate.markDirty(&effects) }
    return problem == nil ? .progressed : .failed
  }
}
