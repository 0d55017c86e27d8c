internal import KubeObject
package import KubeTypes
internal import Logging
internal import VolumeManager

extension PodEnvironment {
  /// Creates the volumes that are missing, and updates the others. A volume that exists, even from an earlier run of
  /// the kubelet, needs no API server: it keeps its files until its sources can be read.
  package func setUpVolumes(of pod: Pod) async throws(PodEnvironmentError) {
    await takeTurn(pod.uid)
    defer { endTurn(pod.uid) }
    try await addVolumes(of: pod)
    try await updateProjectedVolumes(pod.uid)
  }

  /// Removes the volumes that the kubelet made. The data of hostPath and persistent volumes stays.
  package func tearDownVolumes(podUID: String) async throws(PodEnvironmentError) {
    let directory = try directory(of: podUID)
    await takeTurn(podUID)
    defer { endTurn(podUID) }
    forget(podUID)
    try await releaseMountedVolumes(in: directory)
    try await performFileWork(directory.removeVolumes)
  }

  /// Unmounts the claims and the `csi` and `nfs` volumes of a pod that has stopped, and keeps its other files.
  package func unmountVolumes(podUID: String) async throws(PodEnvironmentError) {
    let directory = try directory(of: podUID)
    await takeTurn(podUID)
    defer { endTurn(podUID) }
    forget(podUID)
    try await performFileWork(directory.removeSubPaths)
    try await awaitRelease(podUID: podUID)
  }

  /// The pod's files on the kubelet's disk. Volumes in memory count against its memory, and are left out. Blocks.
  package nonisolated func storagePaths(podUID: String) -> [StoragePath] {
    (try? directory(of: podUID))?.storagePaths() ?? []
  }

  // MARK: Creating

  /// The caller has the pod's turn.
  func addVolumes(of pod: Pod) async throws(PodEnvironmentError) {
    let uid = pod.uid
    let directory = try directory(of: uid)
    let all = try VolumePlan.all(of: pod, allocatable: settings.allocatable)
    track(pod)
    pods[uid]?.pod = pod
    let plans = all.filter { pods[uid]?.volumes[$0.name] == nil }
    guard !plans.isEmpty else { return }
    defer {
      restartTokenRenewal(uid)
      startCertificateRenewal(uid)
    }
    let existing = try await performFileWork { directory.existingVolumes(plans) }
    for case (let plan, let volume?) in zip(plans, existing) {
      record(volume, plan, uid)
      adopt(plan, of: pod)
    }
    let missing = zip(plans, existing).filter { $0.1 == nil }.map(\.0)
    let paths = try await awaitMountedVolumes(missing, of: pod)
    let mounted = paths.isEmpty ? nil : try await performFileWork { MountedVolumes(podUID: uid) }
    for plan in missing {
      let start = ContinuousClock.now
      defer {
        if let plugin = plan.plugin {
          volumeService?.recordSetUp(
            plugin: plugin, hasFailed: pods[uid]?.volumes[plan.name] == nil, .now - start)
        }
      }
      do throws(PodEnvironmentError) {
        let content = try await content(of: plan, pod, path: paths[plan.name])
        var volume = try await performFileWork { () throws(PodEnvironmentError) in
          try directory.createVolume(plan.name, content)
        }
        volume.isMounted = plan.isMounted(at: volume.path, podUID: uid)
        record(volume, plan, uid)
        if volume.isMounted, mounted?.contains(volume.path) == false {
          pods[uid]?.unmountedVolumes.insert(plan.name)
        }
        if case .projected(_, _, let payload) = content { pods[uid]?.written[plan.name] = payload.hashValue }
      } catch {
        throw error.inVolume(plan.name)
      }
    }
  }

  /// Forgets those of the container's volumes that have gone since their set-up, so that they are set up again. The
  /// runtime would give it an empty directory in their place. The caller has the pod's turn.
  func forgetLostVolumes(of container: Container, in pod: Pod) async throws(PodEnvironmentError) {
    guard let tracked = pods[pod.uid] else { return }
    let volumes = Set(container.volumeNames).subtracting(tracked.unmountedVolumes).compactMap { name in
      tracked.volumes[name].flatMap { ready in tracked.plans[name].map { (plan: $0, ready: ready) } }
    }
    guard !volumes.isEmpty else { return }
    let directory = try directory(of: pod.uid)
    for name in try await performFileWork({ directory.lostVolumes(volumes) }) {
      logger.warning(
        "a volume has gone, and is set up again", metadata: ["pod": "\(pod.key)", "volume": "\(name)"])
      pods[pod.uid]?.volumes[name] = nil
    }
  }

  func record(_ volume: ReadyVolume, _ plan: VolumePlan, _ uid: String) {
    pods[uid]?.volumes[plan.name] = volume
    pods[uid]?.plans[plan.name] = plan
    pods[uid]?.projections[plan.name] = plan.projection
    pods[uid]?.plugins[plan.name] = plan.plugin
  }

  private func content(of plan: VolumePlan, _ pod: Pod, path: NodePath?) async throws(PodEnvironmentError)
    -> VolumeContent
  {
    switch plan.source {
    case .emptyDir(let medium): return .emptyDir(medium, pod.fsGroup.map { GroupOwnership(group: $0) })
    case .hostPath(let path): return .nodePath(path)
    case .image: return .image
    case .claim, .mounted:
      guard let path else { preconditionFailure("a mounted volume is created before it is ready") }
      return .nodePath(path)
    case .projected(let projection, let medium):
      try await issueTokens(projection.tokenKeys, pod)
      try await requestCertificates(for: projection, of: pod)
      let payload = try await waitingForWatches { () throws(PodEnvironmentError) in
        try projection.payload(from: inputs(of: pod))
      }
      return .projected(projection.kind, medium, payload)
    }
  }

  private func inputs(of pod: Pod) -> Projection.Inputs {
    Projection.Inputs(
      downwardAPI: DownwardAPI(pod: pod, nodeIPs: settings.nodeIPs, allocatable: settings.allocatable),
      objects: cache.view(ofPod: pod.uid), tokens: pods[pod.uid]?.tokens ?? [:],
      certificates: pods[pod.uid]?.certificates ?? [:])
  }

  // MARK: Updating

  /// Changes that come while a refresh waits are covered by it.
  func queueRefresh(_ uid: String) {
    guard pods[uid]?.isRefreshQueued == false else { return }
    pods[uid]?.isRefreshQueued = true
    Task { await refresh(uid) }
  }

  private func refresh(_ uid: String) async {
    await takeTurn(uid)
    pods[uid]?.isRefreshQueued = false
    do {
      defer { endTurn(uid) }
      try await updateProjectedVolumes(uid)
    } catch {
      logger.warning("cannot update a volume; will retry", metadata: ["pod": "\(uid)", "error": "\(error)"])
      guard pods[uid]?.isRefreshQueued == false else { return }
      pods[uid]?.isRefreshQueued = true
      try? await Task.sleep(for: timeout)
      pods[uid]?.isRefreshQueued = false
      queueRefresh(uid)
    }
  }

  /// A volume whose sources are incomplete keeps its files. The caller has the pod's turn.
  private func updateProjectedVolumes(_ uid: String) async throws(PodEnvironmentError) {
    guard let tracked = pods[uid] else { return }
    let directory = try directory(of: uid)
    var failure: PodEnvironmentError?
    for (name, projection) in tracked.projections.sorted(by: { $0.key < $1.key }) {
      guard let volume = tracked.volumes[name],
        let payload = try? projection.payload(from: inputs(of: tracked.pod))
      else { continue }
      let hash = payload.hashValue
      guard hash != tracked.written[name] else { continue }
      do throws(PodEnvironmentError) {
        pods[uid]?.written[name] = nil
        try await performFileWork { () throws(PodEnvironmentError) in
          try directory.update(volume, with: payload)
        }
        pods[uid]?.written[name] = hash
      } catch {
        failure = error.inVolume(name)
      }
    }
    if let failure { throw failure }
  }
}
