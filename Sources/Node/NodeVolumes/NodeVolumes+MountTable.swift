internal import CLinux
internal import ControllerRuntime
internal import Host
internal import KubeObject
internal import KubeTypes
internal import VolumeManager

/// Compares what the calls have reported with what the kernel has mounted. An operator or a driver can unmount a volume
/// at any time, and the directory that remains is empty and on the node's own disk.
extension NodeVolumes {
  func mountPoint(of call: VolumeCall) -> String? {
    switch call.action {
    case .stage, .unstage: layout.stagingPath(call.record)
    case .publish(let use): layout.targetPath(call.record, use.pod.uid)
    case .unpublish(let uid): layout.targetPath(call.record, uid)
    case .expand: nil
    }
  }

  /// A driver may respond from its own records, so its word does not count for a path that it has mounted before.
  func checkMount(after call: VolumeCall) async throws {
    switch call.action {
    case .stage, .publish: break
    case .expand, .unpublish, .unstage: return
    }
    guard call.prior != .present, let path = mountPoint(of: call) else { return }
    let isMounted = try? await BuiltInMounts.isMounted(path)
    if isMounted == true { mountPoints.insert(path) }
    guard isMounted == false, mountPoints.contains(path) else { return }
    throw VolumeCall.Failure(
      "\(path) has been unmounted, and its driver has not mounted it again. Delete the volume's pods on this node",
      isFinal: false)
  }

  /// A lost stage matters to a new pod too, whose publication would be a bind mount of the empty directory.
  func noteLostMounts(of use: VolumeUse) async {
    func isLost(_ path: String) async -> Bool {
      guard mountPoints.contains(path) else { return false }
      return (try? await BuiltInMounts.isMounted(path)) == false
    }
    let stage = await isLost(layout.stagingPath(use.record))
    let publication = await isLost(layout.targetPath(use.record, use.pod.uid))
    if stage || publication { manager.noteLoss(of: use, stage: stage, publication: publication) }
  }

  /// As upstream, `fsGroup` applies to a local volume only for its first pod. A later one, such as a backup, would
  /// change the files of a running database.
  func mayChangeOwnership(for use: VolumeUse) async -> Bool {
    guard use.record.plugin == .local, let group = use.fsGroup else { return true }
    let (uid, name, path) = (use.pod.uid, use.record.name, layout.targetPath(use.record, use.pod.uid))
    let owner = try? await BlockingThread.run { () throws -> Int? in
      let table = LocalMountTable(try SmallFile.read(BuiltInMounts.mountTable, limit: 64 << 20))
      guard table.hasEarlierPod(than: uid, on: name), let status = try? FileStatus(path) else { return nil }
      return Int(status.group)
    }
    guard let owner else { return true }
    if owner != group {
      record(
        event: use.pod, .warning, "AlreadyMountedVolume",
        "The requested fsGroup is \(group), but the volume \(name) has GID \(owner), since another pod has it mounted"
      )
    }
    return false
  }
}
