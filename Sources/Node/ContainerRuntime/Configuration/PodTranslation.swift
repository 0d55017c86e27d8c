internal import CRI
internal import DeviceAllocation
internal import DevicePlugins
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import PodEnvironment
internal import SwiftProtobuf

/// Translates a pod into the configurations of CRI. It does no I/O.
struct PodTranslation: Sendable {
  /// What a container's configuration needs beyond the pod.
  struct ContainerContext: Sendable {
    var attempt = 0
    var image = CRIImage()
    var inputs = ContainerInputs()
    /// Its variables are among the `inputs`.
    var pluginEdits = ContainerEdits()
    /// The running container whose processes an ephemeral container is to see.
    var targetID: String?
    var supportsRecursiveReadOnlyMounts = false
    var imageVolumes: [PodContainer.ImageVolume] = []
    var runtime = RuntimeDescription()
  }

  let pod: Pod
  let settings: ContainerRuntime.Settings
  let node: MachineFeatures
  var cgroupDriver = CgroupDriver.cgroupfs
  /// The node's IDs that the pod's user namespace maps its own to, from 0 on.
  var hostIDs: Range<Int>?
  /// Nil without the static CPU policy.
  var cpuSets: CPUCheckpoint?

  var logDirectory: String { LogFiles(settings).directory(of: pod) }

  func sandbox(attempt: Int, inputs: SandboxInputs) throws(RuntimeFailure) -> CRISandboxConfig {
    var config = CRISandboxConfig()
    config.metadata.name = pod.name
    config.metadata.namespace = pod.namespace
    config.metadata.uid = pod.uid
    config.metadata.attempt = UInt32(clamping: attempt)
    config.hostname = pod.spec.hostNetwork ? "" : inputs.hostname
    config.logDirectory = logDirectory
    config.dnsConfig.servers = inputs.dnsServers
    config.dnsConfig.searches = inputs.dnsSearches
    config.dnsConfig.options = inputs.dnsOptions
    config.portMappings = portMappings
    config.labels = pod.labels.dictionary.merging(identity) { _, own in own }
    config.annotations = pod.runtimeAnnotations
    config.linux.cgroupParent = cgroup
    config.linux.securityContext = try sandboxSecurityContext()
    for sysctl in pod.spec.securityContext?.sysctls ?? [] {
      config.linux.sysctls[Self.dotted(sysctl: sysctl.name)] = sysctl.value
    }
    config.linux.resources = sandboxResources
    config.linux.overhead = overheadResources
    return config
  }

  func container(_ container: Container, _ context: ContainerContext) throws(RuntimeFailure)
    -> CRIContainerConfig
  {
    var config = CRIContainerConfig()
    config.metadata.name = container.name
    config.metadata.attempt = UInt32(clamping: context.attempt)
    config.image.image = context.image.id
    config.image.userSpecifiedImage = container.image
    config.command = context.inputs.command
    config.args = context.inputs.args
    config.workingDir = container.workingDir
    config.envs = context.inputs.environment.map { variable in
      .with {
        $0.key = variable.name
        $0.value = variable.value
      }
    }
    for mount in context.inputs.mounts { config.mounts.append(try self.mount(mount, context)) }
    config.devices = (context.inputs.devices + context.pluginEdits.devices).map { device in
      .with {
        ($0.hostPath, $0.containerPath) = (device.hostPath, device.containerPath)
        $0.permissions = device.permissions
      }
    }
    config.labels = identity
    config.labels[RuntimeLabels.containerName] = container.name
    config.annotations = annotations(of: container, attempt: context.attempt)
    if !context.imageVolumes.isEmpty {
      config.annotations[RuntimeLabels.volumeImages] = context.imageVolumes.map(\.imageID).joined(
        separator: ",")
    }
    config.logPath = "\(container.name)/\(context.attempt).log"
    config.stdin = container.stdin
    config.stdinOnce = container.stdinOnce
    config.tty = container.tty
    config.linux.resources = resources(of: container)
    config.linux.resources.cpusetCpus = CPUList.text(
      cpuSets?.cpus(ofPod: pod.uid, container: container.name) ?? [])
    config.linux.securityContext = try securityContext(of: container, context)
    Self.apply(context.pluginEdits, to: &config)
    return config
  }

  /// The pod's own mounts and the kubelet's annotations override those of device plugins.
  private static func apply(_ edits: ContainerEdits, to config: inout CRIContainerConfig) {
    let taken = Set(config.mounts.map(\.containerPath))
    for mount in edits.mounts where !taken.contains(mount.containerPath) {
      config.mounts.append(
        .with {
          ($0.hostPath, $0.containerPath) = (mount.hostPath, mount.containerPath)
          $0.readonly = mount.isReadOnly
        })
    }
    config.annotations.merge(edits.annotations) { own, _ in own }
    config.cdiDevices = edits.cdiDevices.map { name in .with { $0.name = name } }
  }

  private var identity: [String: String] {
    [
      RuntimeLabels.podName: pod.name, RuntimeLabels.podNamespace: pod.namespace,
      RuntimeLabels.podUID: pod.uid,
    ]
  }

  private func annotations(of container: Container, attempt: Int) -> [String: String] {
    var annotations = [
      RuntimeLabels.restartCount: String(attempt),
      RuntimeLabels.terminationMessagePath: container.terminationMessagePath,
      RuntimeLabels.terminationMessagePolicy: container.terminationMessagePolicy,
      RuntimeLabels.image: container.image,
    ]
    annotations[RuntimeLabels.terminationGracePeriod] = pod.spec.terminationGracePeriodSeconds.map {
      String($0)
    }
    annotations[RuntimeLabels.preStopHandler] = container.lifecycle?.preStop?.description
    if !container.ports.isEmpty {
      annotations[RuntimeLabels.ports] = "[" + container.ports.map(\.description).joined(separator: ",") + "]"
    }
    return annotations
  }

  /// Runtimes forward only those with a host port, and none for a pod on the host's network.
  private var portMappings: [CRISandboxConfig.PortMapping] {
    let lasting = PodContainer.all(of: pod).filter { $0.role == .regular || $0.role == .sidecar }
    return lasting.flatMap(\.spec.ports).map { port in
      var mapping = CRISandboxConfig.PortMapping()
      mapping.transport = port.protocol == "UDP" ? .udp : port.protocol == "SCTP" ? .sctp : .tcp
      mapping.containerPort = Int32(clamping: port.containerPort)
      mapping.hostPort = Int32(clamping: port.hostPort)
      mapping.hostIp = port.hostIP
      return mapping
    }
  }

  private func mount(_ source: ContainerMount, _ context: ContainerContext) throws(RuntimeFailure) -> CRIMount
  {
    var mount = CRIMount()
    mount.hostPath = source.hostPath
    mount.containerPath = source.containerPath
    mount.readonly = source.isReadOnly
    // With idmapped mounts, files keep the owners that the pod sees, whichever range it gets.
    (mount.uidMappings, mount.gidMappings) = (idMappings, idMappings)
    if let image = source.image {
      if let problem = context.runtime.imageVolumeProblem(withSubPath: !image.subPath.isEmpty) {
        throw RuntimeFailure("cannot mount volume \(image.volume): \(problem)")
      }
      guard let volume = context.imageVolumes.first(where: { $0.name == image.volume }) else {
        throw RuntimeFailure("volume \(image.volume) is no image volume")
      }
      (mount.image.image, mount.image.userSpecifiedImage) = (volume.imageID, volume.source.reference)
      (mount.imageSubPath, mount.readonly) = (image.subPath, true)
    }
    // Only what the kubelet has made for this pod. A hostPath may lead to the files of another.
    mount.selinuxRelabel =
      node.hasSELinux && source.hostPath.hasPrefix("\(settings.rootDirectory)/pods/\(pod.uid)/")
      && !source.hostPath.contains("/volume-subpaths/") && !source.keepsLabels
    mount.propagation =
      switch source.propagation {
      case .none: .private
      case .hostToContainer: .hostToContainer
      case .bidirectional: .bidirectional
      }
    guard source.recursiveReadOnly != .enabled || context.supportsRecursiveReadOnlyMounts else {
      throw RuntimeFailure(
        "the mount at \(source.containerPath) must be recursively read-only, which the container runtime does not "
          + "support; use recursiveReadOnly: IfPossible", reason: .createContainerConfigError)
    }
    mount.recursiveReadOnly = source.recursiveReadOnly != .disabled && context.supportsRecursiveReadOnlyMounts
    return mount
  }

  /// If a name's first separator is a slash, slashes and dots have changed their roles (sysctl.d(5)).
  private static func dotted(sysctl name: String) -> String {
    guard name.first(where: { $0 == "." || $0 == "/" }) == "/" else { return name }
    return String(name.map { $0 == "/" ? "." : $0 == "." ? "/" : $0 })
  }
}
