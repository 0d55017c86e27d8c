package import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
package import KubeTypes
package import Kubelet

/// The container runtime and the pods' volumes of one node, in memory. It responds to the kubelet as containerd and
/// the node's disk do, and refuses what they refuse.
/// `docs/start/local-cluster.md` has the rules that its containers follow.
///
/// Invariant: no two sandboxes have the same address.
package struct SimulatedRuntime: Sendable {
  package struct Effects {
    /// Only `.runtimeResult` and `.runtimeChanged`.
    package var inputs: [Kubelet.Input] = []
    /// The host calls `wake` for these pods at these uptimes.
    package var timers: [(podUID: String, uptime: Duration)] = []

    package init() {}
  }

  package static let status = {
    var status = RuntimeStatus(name: "simulated", version: "1")
    status.supportsSupplementalGroupsPolicy = true
    return status
  }()

  /// Where pods get their addresses while the node has no pod CIDR.
  let ownRange: CIDR
  var pods: [String: SimulatedPod] = [:]
  var addresses = AddressPool()
  var files = SimulatedFiles()

  init(ownRange: CIDR) { self.ownRange = ownRange }

  /// All pods of which the node has anything, in the order of their UIDs.
  package var inventory: [RuntimePod] {
    pods.sorted { $0.key < $1.key }.map { uid, found in
      RuntimePod(uid: uid, namespace: found.pod.namespace, name: found.pod.name, state: found.state)
    }
  }

  package func state(of uid: String) -> PodRuntimeState { pods[uid]?.state ?? PodRuntimeState() }

  package func hasVolumes(of uid: String) -> Bool { pods[uid]?.hasVolumes ?? false }

  /// Takes over a pod that an earlier process ran. All of them must be resumed before any call is performed, or
  /// a new pod could get the address of one.
  mutating func resume(_ pod: Pod, podCIDRs: [CIDR], at time: ComponentTime) {
    guard !pod.isTerminal, !pod.status.podIP.isEmpty, pods[pod.uid] == nil else { return }
    let reported = pod.spec.hostNetwork ? [] : pod.status.podIPs.compactMap { IPAddress($0.ip) }
    // A Node that was created anew has another range, and the old one may be another node's by now.
    let kept = reported.filter { address in
      (podCIDRs + [ownRange]).contains { $0.contains(address) } && addresses.reserve(address)
    }
    var resumed = SimulatedPod(pod)
    let sandbox = Sandbox(
      id: resumed.sandboxID(attempt: 0), attempt: 0, isReady: kept == reported, addresses: kept)
    resumed.restoreContainers(in: sandbox, nodeFiles: &files, at: time)
    pods[pod.uid] = resumed
  }

  /// Changed annotations take effect at once.
  package mutating func update(_ pod: Pod, at time: ComponentTime, _ effects: inout Effects) {
    if pods[pod.uid]?.update(pod) == true { wake(pod.uid, at: time, &effects) }
  }

  package mutating func wake(_ uid: String, at time: ComponentTime, _ effects: inout Effects) {
    change(uid, at: time, &effects) { _ in }
  }

  package mutating func perform(_ call: RuntimeCall, at time: ComponentTime, _ effects: inout Effects) {
    var result = RuntimeResult(call, state: PodRuntimeState())
    let found = pods.removeValue(forKey: call.podUID)
    var pod = found ?? SimulatedPod(call.pod)
    let pendingCount = pod.pendingCalls.count
    perform(call, on: &pod, at: time, &result)
    let isComplete = pod.pendingCalls.count == pendingCount
    Self.advance(&pod, at: time, &effects)
    result.state = pod.state
    // A call that is still pending may have changed the state too, by letting an exit happen that was due.
    effects.inputs.append(
      isComplete ? .runtimeResult(result) : .runtimeChanged(podUID: call.podUID, pod.state))
    if case .removeSandboxes = call.operation { return }
    if found != nil || pod.hasVolumes || pod.state.sandbox != nil { pods[call.podUID] = pod }
  }

  /// Changes a pod other than by a call, lets happen what is due, and tells the kubelet.
  mutating func change(
    _ uid: String, at time: ComponentTime, _ effects: inout Effects, _ body: (inout SimulatedPod) -> Void
  ) {
    guard var pod = pods.removeValue(forKey: uid) else { return }
    let before = pod.state
    body(&pod)
    Self.advance(&pod, at: time, &effects)
    if pod.state != before { effects.inputs.append(.runtimeChanged(podUID: uid, pod.state)) }
    pods[uid] = pod
  }

  private static func advance(_ pod: inout SimulatedPod, at time: ComponentTime, _ effects: inout Effects) {
    let (completed, next) = pod.advance(to: time)
    effects.inputs += completed.map { .runtimeResult(RuntimeResult($0, state: pod.state)) }
    if let set = pod.wakeTime, set <= time.uptime { pod.wakeTime = nil }
    guard let next = next.map({ min($0, time.uptime + KubeletEffects.timerHorizon) }),
      pod.wakeTime.map({ next < $0 }) ?? true
    else { return }
    pod.wakeTime = next
    effects.timers.append((pod.pod.uid, next))
  }
}
