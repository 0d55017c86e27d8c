internal import CRI
internal import ContainerStatistics
internal import CredentialProviders
internal import DeviceAllocation
internal import DevicePlugins
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import Logging
internal import PodEnvironment
internal import Synchronization

extension ContainerRuntime {
  /// The result lacks the pod's state.
  func perform(_ call: RuntimeCall) async -> RuntimeResult {
    var result = RuntimeResult(call, state: PodRuntimeState())
    var failure: RuntimeFailure?
    do {
      try await perform(call, &result)
    } catch {
      failure = RuntimeFailure(error)
    }
    if call.operation.changesState {
      do {
        try await refresh(call.podUID)
      } catch {
        failure = failure ?? RuntimeFailure(error)
      }
    } else if failure != nil, call.operation.needsRunningContainer {
      // The cause may be an exit that has not been seen yet.
      try? await refresh(call.podUID)
    }
    if call.pod.spec.hostUsers == false {
      metrics.recordUserNamespaced(call.operation, hasFailed: failure != nil)
    }
    result.error = failure?.description
    result.errorReason = failure?.reason
    return result
  }

  private func perform(_ call: RuntimeCall, _ result: inout RuntimeResult) async throws {
    let pod = call.pod
    guard !pod.uid.isEmpty,
      [pod.uid, pod.name, pod.namespace, call.container].allSatisfy(Files.isPathComponent)
    else {
      throw RuntimeFailure("the pod's UID or one of its names cannot be part of a path", reason: .unsupported)
    }
    switch call.operation {
    case .inspect: break
    case .setUpVolumes: try await environment.setUpVolumes(of: pod)
    case .runSandbox(let attempt, let handler, _):
      try await runSandbox(of: pod, attempt: attempt, handler: handler)
    case .stopSandbox(let id): try await stopSandboxes(upTo: id, podUID: pod.uid)
    case .tearDownVolumes:
      interruptCalls(of: pod.uid)
      probeMetrics.withLock { $0.remove(podUID: pod.uid) }
      try await Files.work { [userNamespaces] in userNamespaces.release(podUID: pod.uid) }
      try await environment.tearDownVolumes(podUID: pod.uid)
      // A pod that has ended no longer adds to the weight of its class. `removeSandboxes` reports a failure.
      try? await cgroups.remove(podUID: pod.uid)
    case .removeSandboxes: try await removeEverything(podUID: pod.uid)
    case .findImage(let container):
      result.image = try await images.find(container.image) {
        await self.credentials(of: pod, image: container.image)
      }
    case .pullImage(let container):
      let translation = try await translation(ofRunning: pod)
      let inputs = try await environment.sandboxInputs(of: pod)
      let attempt = Int(records[pod.uid]?.sandboxes.last?.metadata.attempt ?? 0)
      let sandbox = try await translations.run(for: pod.uid) {
        try translation.sandbox(attempt: attempt, inputs: inputs)
      }
      (result.image, result.pullTime) = try await images.pull(
        container.image, credentials: await credentials(of: pod, image: container.image),
        sandbox: sandbox)
    case .createContainer(let container, let sandboxID, let attempt, let imageID):
      try await create(
        container, of: pod, sandboxID: sandboxID, attempt: attempt, imageID: imageID, devices: call.devices)
    case .startContainer(let id): try await client.startContainer(ContainerRecord.bareID(id))
    case .stopContainer(let id, let timeout):
      try await client.stopContainer(ContainerRecord.bareID(id), graceSeconds: timeout.secondsRoundedUp)
    case .removeContainer(let id): try await removeContainer(ContainerRecord.bareID(id), podUID: pod.uid)
    case .resize(let containers): try await resize(pod, containers)
    case .probe(let id, let kind, let probe):
      let prober = prober(for: call, id: id)
      do {
        result.output = try await probes.run(for: pod.uid) {
          try await self.run(probe, kind, with: prober, call)
        }
      } catch {
        throw RuntimeFailure(error, reason: Task.isCancelled ? .probeError : nil)
      }
    case .runHook(let id, _, let hook, let timeout):
      try await prober(for: call, id: id).run(hook: hook, timeout: timeout)
    }
  }

  /// Those of the pod's Secrets come first, then the node's, and then those of providers.
  private func credentials(of pod: Pod, image: String) async -> [PullCredential] {
    let ofNode = try? await Files.work { [settings, logger] in
      settings.nodeLogins.credentials(for: image) {
        logger.warning("ignoring registry logins: \($0)")
      }
    }
    let own =
      await environment.pullCredentials(of: pod, image: image).map { PullCredential($0) } + (ofNode ?? [])
    guard providers.covers(image) else { return own }
    // Waiting for another pod's run takes no turn.
    if await providers.isRunning(for: image) {
      return own + (await providers.credentials(for: image, of: pod)).map { PullCredential($0) }
    }
    let provided = try? await providerRuns.run(for: pod.namespace) { [providers] in
      await providers.credentials(for: image, of: pod)
    }
    return own + (provided ?? []).map { PullCredential($0) }
  }

  private func run(_ probe: Probe, _ kind: ProbeKind, with prober: Prober, _ call: RuntimeCall) async throws
    -> String?
  {
    let start = ContinuousClock.now
    var outcome = ProbeMetrics.Outcome.successful
    defer {
      // A probe that outlasts its pod must not bring the pod's series back.
      if !Task.isCancelled, records[call.podUID]?.sandboxes.last?.state == .ready {
        probeMetrics.withLock { [outcome] in
          $0.record(outcome, of: kind, in: call.container, of: call.pod, .now - start)
        }
      }
    }
    do {
      return try await prober.probe(probe)
    } catch {
      outcome = RuntimeFailure(error).reason == .probeError ? .unknown : .failed
      throw error
    }
  }

  /// A runtime without user namespaces would ignore the request, and give the pod the host's users.
  private func checkUserNamespaces(for pod: Pod, handler: String) throws(RuntimeFailure) {
    guard pod.spec.hostUsers == false,
      status?.handlers.first(where: { $0.name == handler })?.supportsUserNamespaces != true
    else { return }
    guard !settings.disabledGates.contains(.userNamespaces) else {
      throw RuntimeFailure("can't set `spec.hostUsers: false`, the feature gate UserNamespacesSupport is off")
    }
    let subject = handler.isEmpty ? "runtime" : "RuntimeClass handler \"\(handler)\""
    throw RuntimeFailure(
      "can't set `spec.hostUsers: false`, \(subject) does not support user namespaces. They need containerd 2.0 or "
        + "CRI-O, with runc 1.2 or crun 1.9")
  }

  private func translation(of pod: Pod) -> PodTranslation {
    PodTranslation(pod: pod, settings: settings, node: node, cgroupDriver: cgroupDriver, cpuSets: cpuSets)
  }

  /// For a pod that has a sandbox, and so the cgroup driver that the runtime had when that started.
  private func translation(ofRunning pod: Pod) async throws -> PodTranslation {
    var translation = translation(of: pod)
    let driver = try await Files.work { [cgroups] in cgroups.driver(ofPod: pod.uid) }
    translation.cgroupDriver = driver ?? cgroupDriver
    if pod.spec.hostUsers == false {
      translation.hostIDs = try await Files.work { [userNamespaces] in
        try userNamespaces.range(podUID: pod.uid)
      }
    }
    return translation
  }

  /// The one of the node's primary family comes first.
  private func addresses(of pod: Pod) -> [IPAddress] {
    guard !pod.spec.hostNetwork else { return settings.nodeIPs }
    let all = records[pod.uid]?.addresses ?? []
    let family = settings.nodeIPs.first?.family
    return all.filter { $0.family == family } + all.filter { $0.family != family }
  }

  private func prober(for call: RuntimeCall, id: String) -> Prober {
    Prober(
      client: client, eventLoop: eventLoop, userAgent: settings.userAgent,
      container: call.containerSpec ?? Container(),
      containerID: ContainerRecord.bareID(id), podIP: addresses(of: call.pod).first)
  }

  // MARK: Sandboxes

  private func runSandbox(of pod: Pod, attempt: Int, handler: String) async throws {
    try checkUserNamespaces(for: pod, handler: handler)
    var translation = translation(of: pod)
    if pod.spec.hostUsers == false {
      translation.hostIDs = try await Files.work { [userNamespaces] in
        try userNamespaces.allocate(podUID: pod.uid)
      }
    }
    let inputs = try await environment.sandboxInputs(of: pod)
    for warning in inputs.warnings {
      logger.warning(
        "\(warning.message)",
        metadata: ["pod": "\(pod.namespace)/\(pod.name)", "reason": "\(warning.reason)"])
    }
    let config = try translation.sandbox(attempt: attempt, inputs: inputs)
    if try await self.translation(ofRunning: pod).cgroupDriver != translation.cgroupDriver {
      try await cgroups.remove(podUID: pod.uid)
    }
    try await cgroups.update(config.linux.cgroupParent, to: translation.cgroupLimits)
    try await Files.work { try Files.createDirectories(config.logDirectory) }
    // Each attempt that fails in the network's setup can leave a sandbox.
    try await removeUnusedSandboxes(podUID: pod.uid)
    _ = try await client.runSandbox(config, handler: handler)
  }

  private func stopSandboxes(upTo id: String, podUID: String) async throws {
    interruptCalls(of: podUID)
    let known = records[podUID]?.sandboxes.map(\.id) ?? []
    for sandbox in known.prefix(known.firstIndex(of: id) ?? 0) + [id] {
      try await client.stopSandbox(sandbox)
    }
  }

  private func removeUnusedSandboxes(podUID: String) async throws {
    for id in records[podUID]?.unusedSandboxes ?? [] {
      try await client.stopSandbox(id)
      try await client.removeSandbox(id)
    }
  }

  private func removeEverything(podUID: String) async throws {
    interruptCalls(of: podUID)
    try await refresh(podUID)
    let record = records[podUID] ?? PodRecord()
    for sandbox in record.sandboxes {
      // Not every runtime releases the addresses of a sandbox that is removed without having been stopped.
      let isStopped =
        sandbox.id == record.sandboxes.last?.id && sandbox.state != .ready && record.addresses.isEmpty
      if !isStopped { try await client.stopSandbox(sandbox.id) }
      try await client.removeSandbox(sandbox.id)
    }
    for container in record.containers
    where !record.sandboxes.contains(where: { $0.id == container.instance.sandboxID }) {
      try await client.removeContainer(container.id)
    }
    try await environment.remove(podUID: podUID)
    try await cgroups.remove(podUID: podUID)
    try await Files.work { [logs] in try logs.remove(podUID: podUID) }
  }

  // MARK: Containers

  private func create(
    _ container: PodContainer, of pod: Pod, sandboxID: String, attempt: Int, imageID: String,
    devices: ContainerDevices
  ) async throws {
    guard let sandbox = records[pod.uid]?.sandboxes.first(where: { $0.id == sandboxID }) else {
      throw RuntimeFailure("the pod's sandbox \(sandboxID) is gone")
    }
    let translation = try await translation(ofRunning: pod)
    var context = PodTranslation.ContainerContext(
      attempt: attempt, image: try await images.image(id: imageID))
    context.supportsRecursiveReadOnlyMounts =
      status?.handlers.first { $0.name == sandbox.runtimeHandler }?.supportsRecursiveReadOnlyMounts ?? false
    (context.imageVolumes, context.runtime) = (container.imageVolumes, runtime)
    let config: CRIContainerConfig
    let sandboxConfig: CRISandboxConfig
    do {
      try checkUserNamespaces(for: pod, handler: sandbox.runtimeHandler)
      context.targetID = try target(of: container, in: pod)
      context.pluginEdits = try await devicePlugins?.prepare(devices) ?? ContainerEdits()
      try context.pluginEdits.check(runtimeIgnoresCDI: runtime.ignoresCDI)
      context.inputs = try await environment.containerInputs(
        of: pod, container: container.spec, attempt: attempt, podIPs: addresses(of: pod),
        deviceVariables: context.pluginEdits.environment)
      let inputs = try await environment.sandboxInputs(of: pod)
      (config, sandboxConfig) = try await translations.run(for: pod.uid) { [context] in
        (
          try translation.container(container.spec, context),
          try translation.sandbox(attempt: Int(sandbox.metadata.attempt), inputs: inputs)
        )
      }
    } catch {
      throw RuntimeFailure(error, reason: .createContainerConfigError)
    }
    if runtime.ignoresCDI, !config.cdiDevices.isEmpty {
      logger.warning(
        "the runtime ignores a container's CDI devices; use containerd 2, or 1.7 with enable_cdi",
        metadata: ["pod": "\(pod.namespace)/\(pod.name)", "container": "\(container.name)"])
    }
    try await Files.work { try Files.createDirectories("\(sandboxConfig.logDirectory)/\(container.name)") }
    let id = try await client.createContainer(config, inSandbox: sandboxID, sandboxConfig)
    if cpuSets != nil { appliedCPUs[id] = config.linux.resources.cpusetCpus }
  }

  /// The container whose process namespace an ephemeral container joins (KEP-277).
  private func target(of container: PodContainer, in pod: Pod) throws(RuntimeFailure) -> String? {
    guard container.role == .ephemeral,
      let name = pod.spec.ephemeralContainers.first(where: { $0.name == container.name })?
        .targetContainerName,
      !name.isEmpty
    else { return nil }
    guard
      let target = records[pod.uid]?.containers.last(where: {
        $0.instance.name == name && $0.state == .running
      })
    else {
      throw RuntimeFailure("the target container \(name) is not running")
    }
    return target.id
  }

  private func removeContainer(_ id: String, podUID: String) async throws {
    let pod = records[podUID]
    try await client.removeContainer(id)
    if let pod, let container = pod.container(id) {
      try await Files.work { [logs] in logs.remove(container, of: pod) }
    }
    guard records[podUID]?.sandboxes.count ?? 0 > 1 else { return }
    try await refresh(podUID)
    try await removeUnusedSandboxes(podUID: podUID)
  }

  // MARK: Resizing

  /// The pod's limits rise before those of its containers, and fall after them.
  private func resize(_ pod: Pod, _ containers: [(id: String, spec: Container)]) async throws {
    let translation = try await translation(ofRunning: pod)
    let (cgroup, limits) = (translation.cgroup, translation.cgroupLimits)
    let updates = containers.map {
      (id: ContainerRecord.bareID($0.id), name: $0.spec.name, resources: translation.resources(of: $0.spec))
    }
    let podMemory = try await Files.work { [cgroups] in
      cgroups.tree.makeReader().sample(of: cgroup, .basic)?.number(.workingSet)
    }
    try Self.check(memoryLimit: limits.memoryBytes ?? 0, usage: podMemory, of: "pod")
    if updates.contains(where: { $0.resources.memoryLimitInBytes > 0 }) {
      let statistics = Dictionary(grouping: try await client.containerStats(), by: \.attributes.id)
      for update in updates {
        let usage = statistics[update.id]?.first?.memory.workingSetBytes.value
        try Self.check(
          memoryLimit: Int(update.resources.memoryLimitInBytes), usage: usage.map { Int(clamping: $0) },
          of: "container \"\(update.name)\"")
      }
    }
    try await cgroups.update(cgroup, to: limits, onlyRaising: true)
    for update in updates { try await client.updateResources(of: update.id, to: update.resources) }
    try await cgroups.update(cgroup, to: limits)
  }

  /// A limit below the usage would have the container killed. 0 is no limit.
  private static func check(memoryLimit: Int, usage: Int?, of subject: String) throws(RuntimeFailure) {
    guard memoryLimit > 0, let usage, usage > memoryLimit else { return }
    throw RuntimeFailure(
      "cannot decrease memory limits: attempting to set \(subject) memory limit (\(memoryLimit)) below current usage (\(usage))"
    )
  }
}

extension RuntimeCall.Operation {
  fileprivate var needsRunningContainer: Bool {
    switch self {
    case .resize, .probe, .runHook: true
    default: false
    }
  }
}
