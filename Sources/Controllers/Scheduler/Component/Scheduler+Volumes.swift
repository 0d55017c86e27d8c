import ControllerRuntime
import KubeHelpers
import KubeObject
import KubeTypes

/// Gets the claims of an assumed pod bound before the pod is.
extension Scheduler {
  mutating func bindVolumes(of pod: PendingPod, _ plan: VolumePlan, on node: String) {
    let timeout = time.uptime + configuration.profiles[pod.profile].volumeBindTimeout
    pending[pod.key]?.state = .bindingVolumes(PendingPod.VolumeWait(node: node, plan: plan, timeout: timeout))
    for claim in plan.claims { volumeWaiters[claim.key, default: []].insert(pod.key) }
    for write in plan.writes {
      cluster.storage.assume(write)
      switch write {
      case .reserve(_, let volume): send(.update(volume), for: .writeVolume(write))
      case .provision(_, let claim): send(.update(claim), for: .writeVolume(write))
      }
    }
    remind(of: pod.key, at: timeout)
    // Provisioning takes a while, in which an autoscaler or the next leader should know the node (KEP-5278).
    reportNomination(of: pod.key, for: node)
  }

  /// Each write requires the version that was assumed on, so it is safe to forget one whose outcome is unknown.
  mutating func finishVolumeWrite(_ write: VolumePlan.Write, _ failure: APIStatus?) {
    guard let failure else { return }
    cluster.storage.forget(write)
    queue.wake(after: .storage)
    let claim: ObjectKey? =
      switch write {
      case .reserve(_, let volume): volume.claimKey
      case .provision(_, let claim): claim.key
      }
    if let claim { checkWaiters(of: claim, after: failure) }
  }

  mutating func checkWaiters(of claim: ObjectKey, after failure: APIStatus? = nil) {
    for pod in volumeWaiters[claim]?.sorted() ?? [] { checkVolumes(of: pod, after: failure) }
  }

  /// Binds the pod if it waits for claims that are now bound, and gives up if they will not be.
  mutating func checkVolumes(of key: ObjectKey, after failure: APIStatus? = nil) {
    guard let pod = pending[key], case .bindingVolumes(let wait) = pod.state else { return }
    let node = cluster.nodes.slot(ofNode: wait.node).flatMap { cluster.nodes.infos[$0] }
    let problem: String
    switch node.map({ wait.plan.progress(on: $0, in: cluster.storage) }) {
    case .done:
      stopWaitingForVolumes(pod)
      pending[key]?.status.desired = nil
      return bind(key, to: wait.node)
    case .waiting:
      guard time.uptime >= wait.timeout else { return }
      problem = "binding volumes: context deadline exceeded"
    case .failed(let reason): problem = failure?.message ?? "binding volumes: \(reason)"
    case nil: problem = "binding volumes: node \"\(wait.node)\" was deleted"
    }
    abandonAttempt(key, because: "running PreBind plugin \"VolumeBinding\": \(problem)")
  }

  mutating func stopWaitingForVolumes(_ pod: PendingPod) {
    guard case .bindingVolumes(let wait) = pod.state else { return }
    for claim in wait.plan.claims { volumeWaiters.remove(pod.key, at: claim.key) }
  }
}
