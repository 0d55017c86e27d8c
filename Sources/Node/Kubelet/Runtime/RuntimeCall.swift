package import DeviceAllocation
package import KubeObject
package import KubeTypes

/// Something that the kubelet asks of the container runtime for one pod. Each call gets one `RuntimeResult`.
package struct RuntimeCall: Sendable {
  /// The operations of CRI v1, and the work on volumes, probes and hooks that is done beside it.
  package enum Operation: Sendable {
    /// Only reports the pod's state.
    case inspect
    /// Makes the pod's volumes ready, or brings them up to date. It is idempotent, and may be in flight together
    /// with other calls of a pod that runs. Its error is the message of a `FailedMount` event.
    case setUpVolumes
    /// Creates the pod's cgroup and a sandbox. An empty handler is the runtime's default. Older
    /// sandboxes without containers are removed.
    case runSandbox(attempt: Int, handler: String, podCIDRs: [CIDR])
    /// Kills what still runs in this sandbox and in older ones, and releases their addresses.
    case stopSandbox(id: String)
    /// Follows the stop of the sandbox, if there was one. It is idempotent.
    case tearDownVolumes
    /// Removes all sandboxes of the pod with their containers, and its cgroup, logs and directory.
    case removeSandboxes
    /// Looks for the container's image on the node. The result has no image if it is missing, or if the pod
    /// has yet to show that it may pull it (KEP-2535).
    case findImage(Container)
    /// Pulls the container's image, whatever its pull policy says. The result has the image.
    case pullImage(Container)
    /// The image ID is that of the `findImage` or `pullImage` before.
    case createContainer(PodContainer, sandboxID: String, attempt: Int, imageID: String)
    case startContainer(id: String)
    /// Completes when the container has exited. It is killed after the timeout.
    case stopContainer(id: String, timeout: Duration)
    /// Also removes the instance's logs, and its sandbox if that is an older one without other containers.
    case removeContainer(id: String)
    /// Gives the pod's cgroup the resources of `pod`, and these running instances those of their specs (KEP-1287).
    case resize([(id: String, spec: Container)])
    case probe(id: String, ProbeKind, Probe)
    case runHook(id: String, HookKind, LifecycleHandler, timeout: Duration?)

    /// The host reads the pod's state anew after such a call, and the call fails if that is not possible.
    package var changesState: Bool {
      switch self {
      case .inspect, .runSandbox, .stopSandbox, .removeSandboxes, .createContainer, .startContainer,
        .stopContainer, .removeContainer:
        true
      case .setUpVolumes, .tearDownVolumes, .findImage, .pullImage, .resize, .probe, .runHook: false
      }
    }
  }

  /// The current pod, with the resources that are allocated to it. Of an orphan only the name, the namespace and
  /// the UID are known.
  package var pod: Pod
  package var podUID: String
  /// The name of the container. Empty for an operation on the whole pod.
  package var container: String
  package var operation: Operation
  /// What device plugins have given to the container that is to be created.
  package var devices = ContainerDevices()
  /// Saves each probe a search through the pod's containers.
  var knownSpec: Container?

  package var containerSpec: Container? {
    knownSpec ?? PodContainer.all(of: pod).first { $0.name == container }?.spec
  }

  package init(pod: Pod, container: String = "", operation: Operation) {
    self.pod = pod
    podUID = pod.uid
    self.container = container
    self.operation = operation
  }
}

package struct RuntimeResult: Sendable {
  /// Why a call failed, where the operation alone does not say it. The raw value is the container's waiting reason.
  package enum ErrorReason: String, Sendable {
    case invalidImageName = "InvalidImageName"
    case imageInspectError = "ImageInspectError"
    case errImagePull = "ErrImagePull"
    case registryUnavailable = "RegistryUnavailable"
    /// The environment, the mounts or the security context of a container cannot be put together.
    case createContainerConfigError = "CreateContainerConfigError"
    /// The probe could not be run, as when the runtime is down. That says nothing about the container.
    case probeError = "ProbeError"
    /// The pod needs something that this node lacks for good. It fails.
    case unsupported = "Unsupported"
    /// The volumes are on their way, and the call is to be repeated at once.
    case volumesPending = "ContainerCreating"
    /// The node cannot attach one more volume (KEP-4876).
    case attachmentLimit
  }

  package var call: RuntimeCall
  /// Why the call failed, or nil if it succeeded.
  package var error: String?
  package var errorReason: ErrorReason?
  /// The warning of a probe that has succeeded.
  package var output: String?
  /// What `findImage` has found or `pullImage` has pulled.
  package var image: RuntimeImage?
  /// How long a pull took once it had its turn. Nil if the runtime has no queue.
  package var pullTime: Duration?
  /// The pod after the call. While the runtime cannot be reached, it is the last state that was known.
  package var state: PodRuntimeState

  package init(
    _ call: RuntimeCall, error: String? = nil, errorReason: ErrorReason? = nil, output: String? = nil,
    image: RuntimeImage? = nil, state: PodRuntimeState
  ) {
    self.call = call
    self.error = error
    self.errorReason = errorReason
    self.output = output
    self.image = image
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
