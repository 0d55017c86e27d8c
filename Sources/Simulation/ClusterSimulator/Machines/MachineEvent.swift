internal import Kubelet
internal import VolumeManager

/// What the invariants and the targeted faults learn of a machine.
enum MachineEvent {
  /// The kubelet has decided on a call.
  case submitted(RuntimeCall)
  /// The call has reached the runtime. `before` is the state that the pod had until then.
  case performed(RuntimeCall, before: PodRuntimeState)
  /// The kubelet is about to get this result.
  case finished(RuntimeResult)
  /// The runtime's state of a pod has changed, by a call or otherwise.
  case changed(podUID: String)
  /// The runtime has forgotten all sandboxes and containers of this pod.
  case lost(podUID: String)
  /// A call has taken effect in the CSI driver. `problem` says how it breaks the rules of CSI.
  case driverActed(VolumeCall, problem: String?)
}
