import ControllerRuntime
import KubeClient
import KubeObject
import KubeTypes
import PlantedBugs
internal import Timing

/// Carries out the algorithm's decisions. A placed pod is assumed at once, so the next need not wait for it.
extension Scheduler {
  mutating func attempt(_ key: ObjectKey) {
    guard var pod = pending[key], case .waiting = pod.state else {
      preconditionFailure("the queue has a pod that does not wait")
    }
    if pod.attempts == 0 { pod.firstAttempt = time.uptime }
    pod.attempts += 1
    pod.lastAttempt = time.uptime
    let search = pod.pausedSearch.take() ?? DeviceSearch(changesAtStart: queue.deviceChanges)
    let isSearchOutdated = search.changesAtStart != queue.deviceChanges
    pending[key] = pod
    let start = stopwatch()
    let decision = algorithm.decide(
      pod.request, nominatedNode: pod.nominatedNode, deviceSearch: search, in: &cluster)
    let elapsed = stopwatch() - start
    metrics.countDecision(taking: elapsed)
    switch decision {
    case .place(let node, let volumes, let claims):
      setNomination(of: key, to: "")
      pending[key]?.status.desired = nil
      if !PlantedControllerBug.schedulerForgetsAssumedPod.isPlanted { place(pod.request.info, on: node) }
      guard areReserved(claims, for: pod), claims.extendedStatus == pod.status.observed.extendedClaim else {
        return bindClaims(
          of: key, .init(node: node, claims: claims, hasVolumesToBind: !volumes.claims.isEmpty))
      }
      if volumes.claims.isEmpty { bind(key, to: node) } else { bindVolumes(of: pod, volumes, on: node) }
    case .unschedulable(let failure) where failure.kind == .notYet:
      pending[key]?.attempts -= 1
      pending[key]?.pausedSearch = failure.pausedSearch
      if failure.pausedSearch != nil {
        // The back-off grows with the searches that have failed, and not with the size of the cluster.
        queue.addPausedSearch(
          key, priority: pod.priority, notBefore: backoffEnd(after: pod.attempts),
          spacing: configuration.initialBackoff)
      } else {
        queue.park(key, priority: pod.priority, until: failure.remedies, backoffEnd: backoffEnd(after: 1))
      }
      if cluster.devices.reservedExtendedClaim(of: pod.request.info) == nil { discardExtendedClaims(of: pod) }
    case .unschedulable(let failure):
      let isError = failure.kind == .error
      metrics.countAttempt(isError ? .error : .unschedulable, profile: pod.profile, taking: elapsed)
      if failure.triedPreemption { metrics.preemptionAttempts += 1 }
      setNomination(of: key, to: failure.nominatedNode)
      let end = backoffEnd(after: pod.attempts)
      if isSearchOutdated {
        // A node that an earlier attempt has rejected may fit by now.
        queue.add(key, priority: pod.priority, notBefore: end)
      } else {
        queue.park(key, priority: pod.priority, until: failure.remedies, backoffEnd: end)
      }
      report(
        key, reason: isError ? "SchedulerError" : "Unschedulable", failure.message,
        nominatedNode: failure.nominatedNode)
      if let claim = failure.releasedClaim { beginClaimWrite(.updateStatus(claim), for: nil) }
      discardExtendedClaims(of: pod)
      if failure.nominatedNode.isEmpty { unreserveClaims(of: pod) }
      if !failure.victims.isEmpty { preempt(failure.victims, on: failure.nominatedNode, for: pod) }
    }
  }

  /// Ends an attempt that failed after its node was chosen. No binding of it may be able to take effect.
  mutating func abandonAttempt(_ key: ObjectKey, because message: String) {
    guard let pod = pending[key] else { return }
    forgetAssumption(key)
    metrics.countAttempt(.error, profile: pod.profile, taking: time.uptime - pod.lastAttempt)
    queue.add(key, priority: pod.priority, notBefore: backoffEnd(after: pod.attempts))
    report(key, reason: "SchedulerError", message, nominatedNode: "")
    discardExtendedClaims(of: pod)
  }

  func backoffEnd(after failures: Int) -> Duration {
    let backoff = Backoff(initial: configuration.initialBackoff, maximum: configuration.maxBackoff)
    return time.uptime + backoff.delay(afterFailures: max(failures, 1))
  }

  /// Returns when to send a request again that failed on its way or for a moment.
  func resendTime(after failures: Int) -> Duration {
    time.uptime
      + Backoff(initial: .milliseconds(100), maximum: .seconds(5)).delay(afterFailures: failures + 1)
  }

  // MARK: Bindings

  mutating func bind(_ key: ObjectKey, to node: String) {
    bind(key, PendingPod.BindingAttempt(node: node, progress: .resending(at: time.uptime)))
  }

  /// The binding requires the version of the pod that the decision was about. So it is void once the watch shows
  /// another, also if it comes from a former leader or its response was lost.
  mutating func bind(_ key: ObjectKey, _ attempt: PendingPod.BindingAttempt) {
    guard let pod = pending[key] else { return }
    let binding = Binding.with {
      $0.metadata = ObjectMeta.with {
        $0.namespace = key.namespace
        $0.name = key.name
        $0.uid = pod.uid
        $0.resourceVersion = pod.resourceVersion
      }
      $0.target = ObjectReference.with {
        $0.kind = "Node"
        $0.name = attempt.node
      }
    }
    let request = APIRequest(
      resource: Pod.resource, namespace: key.namespace, name: key.name, subresource: "binding",
      verb: .create(binding.json))
    var attempt = attempt
    attempt.progress = .sent(send(request, for: .bind(key)))
    pending[key]?.state = .binding(attempt)
  }

  mutating func finishBinding(_ key: ObjectKey, _ id: RequestID, _ failure: APIStatus?) {
    guard let pod = pending[key], case .binding(var attempt) = pod.state, attempt.progress == .sent(id) else {
      return
    }
    guard let failure else {
      attempt.progress = .confirmed
      pending[key]?.state = .binding(attempt)
      return recordSuccess(of: pod, on: attempt.node)
    }
    let message = "running Bind plugin \"DefaultBinder\": \(failure.message)"
    // After a conflict or NotFound the watch is about to show why. Until then the pod may be on the node.
    let isOutdated = failure.isConflict || failure.isNotFound
    attempt.isInDoubt = attempt.isInDoubt || failure.isUnknownOutcome || failure.code >= 500
    let isTransient = failure.isUnreachable || failure.code == 429
    guard attempt.isInDoubt || isOutdated || isTransient else { return abandonAttempt(key, because: message) }

    attempt.failures += 1
    let resend = resendTime(after: isOutdated ? attempt.failures + 3 : attempt.failures)
    attempt.progress = .resending(at: resend)
    pending[key]?.state = .binding(attempt)
    remind(of: key, at: resend)
    // A failure that lasts, such as that of a webhook, must not leave the pod without an explanation. Writing it
    // also changes the pod's version, which voids the binding and frees the pod for a new attempt.
    if attempt.failures == 5 { report(key, reason: "SchedulerError", message, nominatedNode: "") }
  }

  mutating func recordSuccess(of pod: PendingPod, on node: String) {
    metrics.countAttempt(.scheduled, profile: pod.profile, taking: time.uptime - pod.lastAttempt)
    metrics.countScheduledPod(attempts: pod.attempts, taking: time.uptime - pod.firstAttempt)
    record(
      .normal, "Scheduled", action: "Binding", "Successfully assigned \(pod.key) to \(node)", about: pod.key,
      uid: pod.uid, profile: pod.profile)
  }
}
