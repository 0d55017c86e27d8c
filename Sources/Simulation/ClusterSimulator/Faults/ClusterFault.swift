/// What can go wrong around the controllers and the kubelets.
package enum ClusterFault: String, CaseIterable, Sendable {
  /// Requests, responses and watch events take up to 400 ms, and overtake each other.
  case delay
  case lostRequest = "lost-request"
  case lostResponse = "lost-response"
  /// The API server refuses requests.
  case overload
  /// Somebody else changes objects, so that updates conflict.
  case conflict
  /// The watch of one resource, or of all, is some seconds behind.
  case staleWatch = "stale-watch"
  /// A watch breaks, and then resumes or lists again.
  case brokenWatch = "broken-watch"
  /// A controller manager or a scheduler is killed and started again.
  case crash
  /// A leader shuts down and releases its Lease.
  case handover
  /// A leader is paused. If its Lease expires meanwhile, there are two active leaders when it resumes.
  case pause
  /// A kubelet is down for a while, so its node is silent. Its containers run on.
  case nodeDeath = "node-death"
  /// No API server can be reached.
  case outage
  /// Faults at random times rarely meet in the worst order, so this one arranges it: a watch falls behind, and then
  /// the leader loses responses, or is stopped right after a write.
  case ambush
  /// Calls of a container runtime, their results and its events take up to 2 s, and some events are missed.
  case runtimeDelay = "runtime-delay"
  /// Calls of a container runtime fail, before or after they have taken effect.
  case runtimeError = "runtime-error"
  /// A container runtime is down for a while. Its containers run on.
  case runtimeRestart = "runtime-restart"
  /// A kubelet is killed, and started again within seconds.
  case kubeletRestart = "kubelet-restart"
  /// A machine loses power, and perhaps its runtime's state.
  case reboot
  /// A machine's wall clock jumps, and stays there.
  case clockStep = "clock-step"
  /// The kernel kills a container or the process of a sandbox.
  case processKill = "process-kill"
  /// Calls of a CSI driver fail, for good or with an unknown outcome.
  case driverError = "driver-error"
  /// Calls of a CSI driver take so long that many time out, and take effect later.
  case driverHang = "driver-hang"
  /// A CSI driver leaves the kubelet's registry for a while.
  case driverRestart = "driver-restart"

  /// Whether it matters only to the workload `csi`.
  var needsDriver: Bool { [.driverError, .driverHang, .driverRestart].contains(self) }

  /// Whether it happens inside one machine.
  var isLocal: Bool {
    [.runtimeDelay, .runtimeError, .runtimeRestart, .kubeletRestart, .reboot, .clockStep, .processKill]
      .contains(self) || needsDriver
  }
}
