internal import Glibc

extension PodDirectory {
  /// Bounds the memory that a pod can take by mounting one large key many times.
  private static let maxCopiedBytes: Int64 = 64 << 20

  /// Returns a container's mounts, with their sources and mount points in place.
  func prepare(_ plans: [MountPlan], container: String, adding others: [ContainerMount])
    throws(PodEnvironmentError) -> [ContainerMount]
  {
    var mounts: [ContainerMount] = []
    let mounted = plans.contains(where: \.volume.isMounted) ? MountedVolumes(podUID: uid) : nil
    for (index, plan) in plans.enumerated() {
      var mount = plan.mount
      if let mounted, plan.volume.isMounted {
        mount.keepsLabels = plan.volume.isReadOnly || !mounted.canBeRelabelled(plan.volume.path)
      }
      if let subPath = plan.subPath {
        let folder = "\(plan.volumeName)/\(try container.checkedAsFileName())"
        do throws(PodEnvironmentError) {
          if plan.volume.isProjected {
            mount.hostPath = try copy(subPath, of: plan.volume, in: folder, as: "\(index)")
          } else {
            mount.hostPath = try bind(
              subPath, of: plan.volume, in: "volume-subpaths/" + folder, as: "\(index)")
          }
        } catch {
          throw error.prefixed(
            "failed to prepare subPath for volumeMount \"\(plan.volumeName)\" of container \"\(container)\"")
        }
      }
      mounts.append(mount)
    }
    mounts += others
    for (plan, mount) in zip(plans, mounts) where plan.volume.isProjected {
      try makeMountPoints(in: mount, for: mounts)
    }
    return mounts
  }

  /// The runtime gets a bind mount of the pinned file in place of its path, which a pod could redirect before the
  /// runtime uses it.
  private func bind(_ subPath: RelativePath, of volume: ReadyVolume, in folder: String, as name: String)
    throws(PodEnvironmentError) -> String
  {
    let root = try OpenFile(path: volume.path, flags: OpenFile.pinOnly)
    let source = try root.resolve(subPath, ifMissing: .createDirectory(mode: try root.status().permissions))
    let directory = try makeDirectory(folder)
    // An earlier attempt may have mounted another file.
    try directory.removeTree(name, mounter: mounter)
    if try source.status().type == S_IFDIR {
      try directory.makeDirectory(name, mode: 0o750)
    } else {
      _ = try directory.open(name, flags: O_WRONLY | O_CREAT)
    }
    try mounter.bind(source, at: directory.path(of: name))
    return directory.path(of: name)
  }

  /// An update of a projected volume deletes the old files. The kernel refuses to mount a deleted file, and a
  /// directory would become empty under its container. So each container gets a copy, which no update touches.
  private func copy(_ subPath: RelativePath, of volume: ReadyVolume, in folder: String, as name: String)
    throws(PodEnvironmentError) -> String
  {
    let isInMemory = mounter.isMemoryMounted(at: volume.path)
    let copies = "subpath-copies/" + (isInMemory ? "memory" : "disk")
    let top = try makeDirectory(copies).path
    if isInMemory, !mounter.isMemoryMounted(at: top) {
      try mounter.mountMemory(at: top, bytes: Self.maxCopiedBytes)
    }
    let directory = try makeDirectory("\(copies)/\(folder)")
    try directory.removeTree(name, mounter: mounter)
    let root = try OpenFile(path: volume.path, flags: OpenFile.pinOnly)
    let source: OpenFile
    do { source = try root.resolve(subPath) } catch {
      guard error.code == ENOENT else { throw error }
      // As upstream, a missing key is an empty directory. Inside the volume, that would hide the key for good.
      let status = try root.status()
      return try directory.makeDirectory(name, mode: status.permissions, group: status.st_gid).path
    }
    try directory.addCopy(of: source, as: name)
    return directory.path(of: name)
  }

  /// The runtime can't create a mount point inside a read-only mount.
  private func makeMountPoints(in outer: ContainerMount, for mounts: [ContainerMount])
    throws(PodEnvironmentError)
  {
    let prefix = outer.containerPath.pathComponents
    for inner in mounts {
      let components = inner.containerPath.pathComponents
      guard components.count > prefix.count, components.starts(with: prefix) else { continue }
      let relative = try RelativePath(components.dropFirst(prefix.count).joined(separator: "/"))
      let isDirectory = stat(path: inner.hostPath).map { $0.type == S_IFDIR } ?? true
      _ = try OpenFile(path: outer.hostPath)
        .resolve(relative, ifMissing: isDirectory ? .createDirectory(mode: 0o755) : .createFile)
    }
  }
}
