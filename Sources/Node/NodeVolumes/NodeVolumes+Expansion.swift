internal import CSI
internal import ControllerRuntime
internal import HTTP2
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import VolumeManager

extension NodeVolumes {
  /// Carries out what `ClaimExpansion` decides. Returns whether there was anything to do.
  func expand(_ use: VolumeUse, staged: VolumeRecord?) async throws -> Bool {
    let name = use.record.uniqueName
    var expansion = expansions[name] ?? ClaimExpansion()
    defer { expansions[name] = expansion }
    guard expansion.refusedPod != use.pod.uid else { return false }
    // An outage of the API is not a failure to expand. The next check makes up for it.
    guard let key = use.claim, var claim = try? await api.get(PersistentVolumeClaim.self, key),
      claim.spec.volumeName == use.record.name
    else { return false }
    var volume: PersistentVolume?
    if expansion.needsVolume(for: claim, isLocal: use.record.plugin == .local) {
      volume = try? await api.get(PersistentVolume.self, ObjectKey(name: use.record.name))
    }
    guard let step = expansion.step(for: claim, volume) else { return false }
    let secrets = try await api.secret(use.expandSecret)
    if step.updatesClaim { claim = try await api.updateStatus(of: claim, to: ClaimExpansion.begun(claim)) }
    do {
      if use.record.plugin == .csi {
        try await expand(use, staged: staged, toBytes: step.size.value, secrets: secrets)
      } else {
        try await mounts.expand(use)
      }
    } catch {
      let (failure, code) = (VolumeCall.Failure(error), (error as? GRPCStatus)?.code)
      if code == .failedPrecondition { expansion.refusedPod = use.pod.uid }
      guard failure.isFinal, step.updatesClaim else { throw failure }
      let marked = expansion.failed(
        claim, step, message: failure.message,
        isInfeasible: [.invalidArgument, .outOfRange, .notFound].contains(code), now: .now())
      _ = try? await api.updateStatus(of: claim, to: marked)
      throw failure
    }
    let finished = expansion.finished(claim, step)
    if step.updatesClaim { claim = try await api.updateStatus(of: claim, to: finished) }
    let message =
      "MountVolume.NodeExpandVolume succeeded for volume \"\(use.record.name)\" \(layout.nodeName)"
    record(event: use.pod, .normal, "FileSystemResizeSuccessful", message)
    record(event: claim, .normal, "FileSystemResizeSuccessful", message)
    return true
  }
}
