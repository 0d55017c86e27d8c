import ControllerRuntime
import KubeClient
import KubeObject
import KubeTypes

/// Tells users why a pod is pending. A pod whose reason stays the same gets no further write and no event.
extension Scheduler {
  mutating func report(_ key: ObjectKey, reason: String, _ message: String, nominatedNode: String) {
    guard let pod = pending[key] else { return }
    let message = reader.shared(message)
    if (pod.status.latest.reason, pod.status.latest.message) != (reason, message) {
      record(
        .warning, "FailedScheduling", action: "Scheduling", message, about: key, uid: pod.uid,
        profile: pod.profile)
    }
    pending[key]?.status.desired = StatusReport(
      reason: reason, message: message, nominatedNode: nominatedNode,
      extendedClaim: pod.status.latest.extendedClaim)
    writeStatus(key)
  }

  mutating func reportNomination(of key: ObjectKey, for node: String) {
    guard var report = pending[key]?.status.latest else { return }
    report.nominatedNode = node
    pending[key]?.status.desired = report
    writeStatus(key)
  }

  /// Sends the desired report, unless the pod has it or the outcome of an earlier write is still to be seen.
  mutating func writeStatus(_ key: ObjectKey) {
    guard let pod = pending[key], let report = pod.status.desired, pod.status.progress == .idle else {
      return
    }
    guard report != pod.status.observed else {
      pending[key]?.status.desired = nil
      return
    }
    let patch = pod.status.patch(
      to: report, version: pod.resourceVersion, generation: pod.generation, at: time.now)
    let request = APIRequest.patch(
      Pod.resource, key, uid: pod.uid, .strategicMerge, patch, subresource: "status")
    let id = send(request, for: .writeStatus(key))
    pending[key]?.status.progress = .sent(id, version: pod.resourceVersion)
  }

  mutating func finishStatusWrite(_ key: ObjectKey, _ id: RequestID, _ failure: APIStatus?) {
    guard let pod = pending[key], case .sent(id, let version) = pod.status.progress else { return }
    if let failure, !failure.isConflict, !failure.isNotFound {
      let resend = resendTime(after: pod.status.failures)
      if pod.status.failures == 0 {
        emit(.log(.warning, "cannot write the status of pod \(key): \(failure.message)"))
      }
      pending[key]?.status.failures += 1
      pending[key]?.status.progress = .resending(at: resend)
      return remind(of: key, at: resend)
    }
    pending[key]?.status.failures = 0
    pending[key]?.status.progress = version == pod.resourceVersion ? .outdated(version: version) : .idle
    writeStatus(key)
  }
}
