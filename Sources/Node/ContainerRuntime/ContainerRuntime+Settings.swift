package import CredentialProviders
package import KubeObject

extension ContainerRuntime {
  package struct Settings: Sendable {
    /// A path, with or without `unix://`.
    package var socket = "/run/containerd/containerd.sock"
    package var rootDirectory = "/var/lib/kubelet"
    package var podLogsDirectory = "/var/log/pods"
    package var containerLogsDirectory = "/var/log/containers"
    package var cgroupMountPoint = "/sys/fs/cgroup"
    /// The cgroup in which `kubepods` is created.
    package var cgroupRoot = "/"
    /// For a runtime that does not say which one it uses.
    package var cgroupDriver = CgroupDriver.cgroupfs
    /// The addresses of pods on the host's network. The first one's family is the primary one.
    package var nodeIPs: [IPAddress] = []
    /// Returns why other machines cannot reach the node's pods, whatever the runtime says of its network.
    package var linkProblem: @Sendable () -> String? = { nil }
    /// The CPU and memory of all pods together: the capacity less what is reserved. The eviction threshold is not
    /// taken off, so that eviction comes before the kernel's OOM killer.
    package var allocatable: [String: Quantity] = [:]
    /// Whether CPU limits are enforced.
    package var cpuCFSQuota = true
    /// `LimitedSwap`. It has no effect with cgroup v1.
    package var allowsSwap = false
    /// With cgroup v2, the OOM killer ends one process, and not its whole container.
    package var singleProcessOOMKill = false
    package var podPIDsLimit: Int?
    /// How many of the machine's process IDs all pods together must leave.
    package var reservedPIDs = 0
    /// Containers without a seccomp profile get the runtime's default one (KEP-2413).
    package var seccompDefault = false
    /// How many user and group IDs a pod with its own user namespace has.
    package var idsPerPod = 65536
    package var disabledGates: Set<FeatureGate> = []
    package var credentialProviders = CredentialProviderSettings()
    package var nodeLogins = NodeLogins(paths: [])
    package var maxParallelImagePulls = 5
    /// Gets an image's name just before its pull, on a thread that may block.
    package var prepareImagePull: (@Sendable (String) throws -> Void)?
    /// See `PendingImages`.
    package var pendingImagesFile: String?
    package var imageVerification = ImageVerification()
    /// 100 turns the periodic collection of images off.
    package var imageGCHighThresholdPercent = 85
    package var imageGCLowThresholdPercent = 80
    package var imageMinimumGCAge = Duration.seconds(120)
    /// An image that has not been used for this long is removed, however empty the disk is.
    package var imageMaximumGCAge: Duration?
    package var containerLogMaxBytes = 10 << 20
    /// For each run of a container, the current file included. At least 2.
    package var containerLogMaxFiles = 5
    package var requestTimeout = Duration.seconds(120)
    /// Of probes. Hooks have `kube-lifecycle` with the same version.
    package var userAgent = "kube-probe/1.36"
    /// How often usage is measured and logs are rotated.
    package var housekeepingInterval = Duration.seconds(10)

    package init() {}

    var socketPath: String { socket.hasPrefix("unix://") ? String(socket.dropFirst(7)) : socket }
  }
}
