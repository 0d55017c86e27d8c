package import ControllerRuntime
internal import KubeTypes
package import Kubelet

/// What happens to a machine without the kubelet's doing.
extension SimulatedRuntime {
  /// Kills a container, as the kernel does when it is out of memory.
  package mutating func killContainer(
    _ id: String, of uid: String, at time: ComponentTime, _ effects: inout Effects
  ) {
    change(uid, at: time, &effects) { $0.kill(reason: "OOMKilled", at: time) { $0.id == id } }
  }

  /// Kills the process of a sandbox. Its containers run on, and it keeps its addresses until it is stopped.
  package mutating func killSandbox(of uid: String, at time: ComponentTime, _ effects: inout Effects) {
    change(uid, at: time, &effects) { $0.state.sandbox?.isReady = false }
  }

  /// Ends all processes and mounts. With `losesState`, as when the runtime's directory is a tmpfs or is wiped, only
  /// the pods' directories remain.
  package mutating func powerOff(losesState: Bool, at time: ComponentTime) {
    if losesState { addresses = AddressPool() }
    pods = pods.mapValues { pod in
      var pod = pod
      pod.kill(code: 255, reason: "Unknown", at: time)
      pod.state.sandbox?.isReady = false
      (pod.hasVolumes, pod.pendingCalls) = (false, [])
      if losesState { pod.state = PodRuntimeState() }
      return pod
    }
  }

  /// Returns the calls that were under way, which a broken connection ends without a result.
  package mutating func dropPendingCalls() -> [RuntimeCall] {
    pods.keys.sorted().flatMap { uid in
      defer { pods[uid]?.pendingCalls = [] }
      return pods[uid]?.pendingCalls.map(\.call) ?? []
    }
  }
}
