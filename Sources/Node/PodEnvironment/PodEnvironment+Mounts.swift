internal import KubeObject
internal import KubeTypes
internal import Timing
internal import VolumeManager

/// The volumes that come from outside the pod: claims, and inline `csi` and `nfs` volumes.
extension PodEnvironment {
  /// Asks for all such volumes at once, and returns their paths by name. It waits no longer than `timeout`, so that a
  /// pod whose driver hangs can still end. The caller has the pod's turn.
  func awaitMountedVolumes(_ plans: [VolumePlan], of pod: Pod) async throws(PodEnvironmentError)
    -> [String: NodePath]
  {
    var sources = pods[pod.uid]?.sources ?? [:]
    // After a failure the API is read again.
    pods[pod.uid]?.sources = [:]
    for plan in plans where sources[plan.name] == nil {
      do { sources[plan.name] = try await source(of: plan, pod) } catch { throw error.inVolume(plan.name) }
      if let use = sources[plan.name]?.use { await volumeService?.request(use) }
    }
    let deadline = ContinuousClock.now + timeout
    var paths: [String: NodePath] = [:]
    var pending: PodEnvironmentError?
    for (name, source) in sources.sorted(by: { $0.key < $1.key }) {
      paths[name] = source.path
      guard source.path == nil else { continue }
      guard let use = source.use, let volumeService else {
        throw PodEnvironmentError("this kubelet has no volume manager").inVolume(name)
      }
      let progress = await volumeService.progress(of: use, timeout: deadline - .now)
      if let error = Self.error(for: progress, waitingFor: "volume \(goQuoted(name))") {
        guard error.kind == .pending else { throw error }
        pending = pending ?? error
        continue
      }
      let target = await volumeService.target(of: use)
      var path = try NodePath(target.path, type: source.isBlock ? .unchecked : .local)
      path.isReadOnly = source.isReadOnly || use.isReadOnly
      if target.needsOwnership { path.ownership = pod.groupOwnership }
      path.ownership?.acceptsRefusal = true
      paths[name] = path
    }
    guard let pending else { return paths }
    pods[pod.uid]?.sources = sources
    throw pending
  }

  /// A volume that has survived a restart of the kubelet is used at once. The manager learns of it when the API server
  /// can be reached, to go on with republishing and expansion.
  func adopt(_ plan: VolumePlan, of pod: Pod) {
    guard plan.plugin == nil, volumeService != nil else { return }
    let task = Task {
      let backoff = Backoff(initial: .seconds(1), maximum: .seconds(30))
      for failures in 1... {
        if (try? await tryToAdopt(plan, of: pod)) != nil { return }
        guard (try? await Task.sleep(for: backoff.delay(afterFailures: failures))) != nil else { return }
      }
    }
    pods[pod.uid]?.adoptions.append(task)
  }

  private func tryToAdopt(_ plan: VolumePlan, of pod: Pod) async throws(PodEnvironmentError) {
    guard let use = try await source(of: plan, pod)?.use, let volumeService else { return }
    await takeTurn(pod.uid)
    defer { endTurn(pod.uid) }
    // The task is cancelled when the pod is released, and must not bring the volume back.
    guard !Task.isCancelled else { return }
    await volumeService.request(use)
    guard let former = pods[pod.uid]?.volumes[plan.name], !former.isMounted, !plan.isDevice else { return }
    // Up to 0.3.0, containers got a local directory by its own path. Their successors get the pod's bind mount.
    let progress = await volumeService.progress(of: use, timeout: timeout)
    if let error = Self.error(for: progress, waitingFor: plan.name) { throw error }
    var path = try NodePath(await volumeService.target(of: use).path, type: .local)
    path.isReadOnly = former.isReadOnly
    let directory = try directory(of: pod.uid)
    var volume = try await performFileWork { [path] () throws(PodEnvironmentError) in
      try directory.createVolume(plan.name, .nodePath(path))
    }
    volume.isMounted = plan.isMounted(at: volume.path, podUID: pod.uid)
    record(volume, plan, pod.uid)
  }

  /// Returns when nothing is mounted for the pod by the volume manager. The caller has the pod's turn, and has
  /// forgotten the pod.
  func releaseMountedVolumes(in directory: PodDirectory) async throws(PodEnvironmentError) {
    guard volumeService != nil else { return }
    try await performFileWork(directory.removeOwnVolumes)
    try await awaitRelease(podUID: directory.uid)
  }

  func awaitRelease(podUID: String) async throws(PodEnvironmentError) {
    guard let progress = await volumeService?.release(podUID: podUID, timeout: timeout) else { return }
    if let error = Self.error(for: progress, waitingFor: "the pod's volumes to be unmounted") { throw error }
  }

  /// Nil for a volume of another kind.
  private func source(of plan: VolumePlan, _ pod: Pod) async throws(PodEnvironmentError) -> VolumeSource? {
    let source: VolumeSource
    switch plan.source {
    case .claim(let claimed): source = try await self.source(of: claimed, pod)
    case .mounted(let volume):
      source = VolumeSource(isReadOnly: false, use: VolumeUse(inline: volume, of: pod))
    default: return nil
    }
    try source.checkMode(of: plan)
    if let (path, volumeUID) = source.location {
      let disks = try directory(of: pod.uid).disks
      try await performFileWork { () throws(PodEnvironmentError) in
        try disks.check(path, volumeUID: volumeUID)
      }
    }
    return source
  }

  private func source(of claimed: ClaimedVolume, _ pod: Pod) async throws(PodEnvironmentError) -> VolumeSource
  {
    let claim = try await get(PersistentVolumeClaim.self, claimed.key)
    let volume = try await get(
      PersistentVolume.self, ObjectKey(name: try claimed.volumeName(in: claim, for: pod)))
    var node: Node?
    if volume.spec.nodeAffinity != nil { node = try await get(Node.self, ObjectKey(name: settings.nodeName)) }
    return try claimed.source(of: volume, claim: claim, node: node, for: pod)
  }

  private static func error(for progress: VolumeProgress, waitingFor subject: String) -> PodEnvironmentError?
  {
    let (text, kind): (String, PodEnvironmentError.Kind)
    switch progress {
    case .done: return nil
    case .failed(let message): (text, kind) = (message, .failure)
    case .pending: (text, kind) = ("still waiting for \(subject). Look at the log of its driver", .pending)
    case .awaitsAttachment:
      (text, kind) = ("still waiting for \(subject) to be attached. Look at its VolumeAttachment", .pending)
    case .exceedsAttachmentLimit:
      (text, kind) = ("Node has reached its volume attachment limit, rejecting pod", .attachmentLimit)
    }
    var error = PodEnvironmentError(text)
    error.kind = kind
    return error
  }
}
