package import KubeObject
package import KubeTypes

/// Something that the kubelet asks of the container runtime for one pod. Each call gets one `RuntimeResult`.
package struct RuntimeCall: Sendable {
  /// The operations of CRI v1, and the probes and hooks that are run beside it.
  package enum Operation: Sendable {
    /// Only reports the pod's state.
    case inspect
    case runSandbox(Pod, attempt: Int, podCIDRs: [CIDR])
    /// Kills what still runs in the sandbox, and releases its addresses.
    case stopSandbox(id: String)
    /// Removes all sandboxes of the pod, with their containers.
    case removeSandboxes
    /// Makes the container's image present, as its pull policy says.
    case pullImage(Container)
    case createContainer(PodContainer, sandboxID: String, attempt: Int)
    case startContainer(id: String)
    /// Completes when the container has exited. It is killed after the timeout.
    case stopContainer(id: String, timeout: Duration)
    case removeContainer(id: String)
    case probe(id: String, ProbeKind, Probe)
    case runHook(id: String, HookKind, LifecycleHandler, timeout: Duration?)
  }

  package var podUID: String
  /// The name of the container. Empty for an operation on the whole pod.
  package var container: String
  package var operation: Operation
}

package struct RuntimeResult: Sendable {
  package var call: RuntimeCall
  /// Why the call failed, or nil if it succeeded.
  package var error: String?
  /// The pod after the call.
  package var state: PodRuntimeState

  package init(_ call: RuntimeCall, error: String? = nil, state: PodRuntimeState) {
    self.call = call
    self.error = error
    self.state = state
  }
}

package enum ProbeKind: String, Sendable {
  case startup = "Startup"
  case liveness = "Liveness"
  case readiness = "Readiness"
}

package enum HookKind: String, Sendable {
  case postStart = "PostStart"
  case preStop = "PreStop"
}
