internal import Glibc

/// A volume that containers can mount.
struct ReadyVolume: Equatable, Sendable {
  var path: String
  var isReadOnly = false
  /// Its files are written by `AtomicWriter`.
  var isProjected = false
  /// It has no path.
  var isImage = false
  /// It is a file system that the volume manager has mounted.
  var isMounted = false
}

extension PodDirectory {
  private static let emptyDirs = "volumes/kubernetes.io~empty-dir"

  /// Files are not synced to the disk, so only a volume that was made since the machine started is trusted.
  private static let bootID =
    (try? PodDirectory.nodeFile("/proc/sys/kernel/random/boot_id"))?.filter(\.isHexDigit) ?? ""

  /// Returns each volume that an earlier run of the kubelet has completed, and that has survived.
  func existingVolumes(_ plans: [VolumePlan]) -> [ReadyVolume?] {
    var mounted: MountedVolumes?
    return plans.map { existingVolume($0, &mounted) }
  }

  /// The names of the volumes that were ready and no longer are.
  func lostVolumes(_ volumes: [(plan: VolumePlan, ready: ReadyVolume)]) -> [String] {
    var mounted: MountedVolumes?
    return volumes.filter { plan, ready in
      switch plan.source {
      case .image: false
      // The runtime creates a path that is missing.
      case .hostPath(let source): source.type != .unchecked && stat(path: ready.path) == nil
      case .claim, .mounted, .emptyDir, .projected: existingVolume(plan, &mounted) == nil
      }
    }.map(\.plan.name)
  }

  /// `mounted` is read when it is first needed.
  private func existingVolume(_ plan: VolumePlan, _ mounted: inout MountedVolumes?) -> ReadyVolume? {
    guard let record = try? Self.nodeFile("\(path)/ready/\(plan.name)"), record.hasSuffix("\n") else {
      return nil
    }
    let fields = record.dropLast().split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
    guard fields.count == 3, fields[0] == Self.bootID else { return nil }
    var volume = ReadyVolume(path: String(fields[2]), isReadOnly: fields[1] == "ro")
    volume.isMounted = plan.isMounted(at: volume.path, podUID: uid)
    // A node in a mount namespace of its own loses its mounts without a reboot, and the empty mount point must not pass
    // for the volume.
    if volume.isMounted {
      mounted = mounted ?? MountedVolumes(podUID: uid)
      return mounted?.contains(volume.path) == true ? volume : nil
    }
    if plan.isDevice { return stat(path: volume.path)?.type == S_IFBLK ? volume : nil }
    guard stat(path: volume.path) != nil else { return nil }
    switch plan.source {
    case .hostPath, .image: return nil
    case .claim, .mounted: return disks.isDiskMissing(at: volume.path) ? nil : volume
    case .emptyDir(let medium):
      return medium == .disk || mounter.isMemoryMounted(at: volume.path) ? volume : nil
    case .projected:
      volume.isProjected = true
      return stat(path: volume.path + "/..data") == nil ? nil : volume
    }
  }

  /// Creates the volume, or completes it.
  func createVolume(_ name: String, _ content: VolumeContent) throws(PodEnvironmentError) -> ReadyVolume {
    let records = try makeDirectory("ready")
    unlinkat(records.descriptor, name, 0)
    let volume: ReadyVolume
    switch content {
    case .emptyDir(let medium, let ownership):
      let directory = try makeVolumeDirectory(name, in: Self.emptyDirs, medium)
      try ownership?.apply(to: directory)
      volume = ReadyVolume(path: directory.path)
    case .projected(let kind, let medium, let payload):
      let directory = try makeVolumeDirectory(name, in: "volumes/kubernetes.io~\(kind.rawValue)", medium)
      if let group = payload.group {
        try directory.set(mode: try directory.status().permissions | S_ISGID, group: group)
      }
      try AtomicWriter(volume: directory, mounter: mounter).write(payload)
      volume = ReadyVolume(path: directory.path, isReadOnly: true, isProjected: true)
    case .image: return ReadyVolume(path: "", isReadOnly: true, isImage: true)
    case .nodePath(let source):
      try Self.prepare(source)
      volume = ReadyVolume(path: source.path, isReadOnly: source.isReadOnly)
    }
    let record = "\(Self.bootID) \(volume.isReadOnly ? "ro" : "rw") \(volume.path)\n"
    try records.open(name, flags: O_WRONLY | O_CREAT).write(Array(record.utf8))
    return volume
  }

  func update(_ volume: ReadyVolume, with payload: Payload) throws(PodEnvironmentError) {
    try AtomicWriter(volume: try OpenFile(path: volume.path), mounter: mounter).write(payload)
  }

  /// Some may not exist. Those that are quick to measure come first.
  func storagePaths() -> [StoragePath] {
    var paths = ["etc-hosts", "containers", "volumes/kubernetes.io~configmap", "subpath-copies/disk"].map {
      StoragePath(.kubelet, "\(path)/\($0)")
    }
    let parent = "\(path)/\(Self.emptyDirs)"
    for name in (try? OpenFile(path: parent).names()) ?? []
    where !mounter.isMemoryMounted(at: "\(parent)/\(name)") {
      paths.append(StoragePath(.emptyDir(name: name), "\(parent)/\(name)"))
    }
    return paths
  }

  private func makeVolumeDirectory(_ name: String, in folder: String, _ medium: VolumePlan.Medium)
    throws(PodEnvironmentError) -> OpenFile
  {
    let parent = try makeDirectory(folder)
    let directory = try parent.makeDirectory(name, mode: 0o777)
    // An earlier attempt may have ended before it set the mode.
    if try directory.status().permissions & 0o777 != 0o777 { try directory.set(mode: 0o777) }
    switch medium {
    case .disk: return directory
    case _ where mounter.isMemoryMounted(at: directory.path): return directory
    case .memory(let bytes): try mounter.mountMemory(at: directory.path, bytes: bytes)
    case .hugePages(let size): try mounter.mountHugePages(at: directory.path, size: size)
    }
    return try parent.open(name)
  }

  private static func prepare(_ source: NodePath) throws(PodEnvironmentError) {
    let path = source.path
    if stat(path: path) == nil {
      if source.type == .directoryOrCreate { try OpenFile.makeDirectories(path, mode: 0o755) }
      if source.type == .fileOrCreate { try OpenFile(path: path, flags: O_WRONLY | O_CREAT).set(mode: 0o644) }
    }
    let expected: (type: mode_t, name: String)
    switch source.type {
    case .unchecked: return
    case .directory, .directoryOrCreate, .local: expected = (S_IFDIR, "directory")
    case .file, .fileOrCreate: expected = (S_IFREG, "file")
    case .socket: expected = (S_IFSOCK, "socket file")
    case .characterDevice: expected = (S_IFCHR, "character device")
    case .blockDevice: expected = (S_IFBLK, "block device")
    }
    switch (source.type, stat(path: path)?.type) {
    case (_, expected.type): try source.ownership?.apply(to: try OpenFile(path: path))
    case (.local, nil): throw PodEnvironmentError("path \"\(path)\" does not exist")
    case (.local, _): throw PodEnvironmentError("\(path) is neither a directory nor a block device")
    default: throw PodEnvironmentError("hostPath type check failed: \(path) is not a \(expected.name)")
    }
  }
}
