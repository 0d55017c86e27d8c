internal import CLinux
internal import Glibc
internal import Host
internal import KubeTypes
internal import Programs
internal import VolumeManager

/// Mounts `local` and `nfs` volumes, with the node's own programs: those know every option and file system.
struct BuiltInMounts: Sendable {
  private typealias Failure = VolumeCall.Failure

  static let mountTable = "/proc/thread-self/mountinfo"

  let layout: VolumeLayout
  /// Returns a program's output.
  var run: @Sendable (_ program: String, _ arguments: [String]) async throws -> String = { name, arguments in
    try await Program(name).run(arguments, timeout: .seconds(name == "mount" ? 120 : 1800))
  }
  var isInstalled: @Sendable (_ program: String) -> Bool = { Program($0).path != nil }

  /// Only the file system of a device is staged.
  func stage(_ use: VolumeUse) async throws {
    let (device, path) = (Self.source(of: use), layout.stagingPath(use.record))
    guard try await Self.isDevice(device) else { return }
    try await BlockingThread.run { try layout.recordStage(use.record) }
    guard try await !Self.isMounted(path) else { return }
    let type = try await prepareFileSystem(on: device, for: use)
    _ = try await run("mount", ["-t", type] + Self.flag(use.mountOptions) + ["--", device, path])
  }

  func publish(_ use: VolumeUse) async throws {
    let (record, uid, source) = (use.record, use.pod.uid, Self.source(of: use))
    let target = layout.targetPath(record, uid)
    let readOnly = use.isReadOnly ? ["ro"] : []
    if record.plugin == .nfs {
      try await BlockingThread.run { try layout.recordPublication(record, uid) }
      guard try await !Self.isMounted(target) else { return }
      _ = try await run(
        "mount", ["-t", "nfs"] + Self.flag(use.mountOptions + readOnly) + ["--", use.location, target])
      return
    }
    let isDevice = try await Self.isDevice(source)
    guard isDevice || !record.isBlock else { throw Failure("\(source) is not a block device", isFinal: true) }
    try await BlockingThread.run { try layout.recordPublication(record, uid, device: source) }
    guard !record.isBlock else { return }
    if try await !Self.isMounted(target) {
      let directory = isDevice ? layout.stagingPath(record) : source
      try await BlockingThread.run { try bindOnThisThread(directory, at: target) }
    }
    // The runtime makes a container's mount read-only, so a plain directory needs no program.
    guard isDevice || !use.mountOptions.isEmpty else { return }
    let options = (isDevice ? [] : use.mountOptions) + readOnly
    guard !options.isEmpty else { return }
    _ = try await run("mount", Self.flag(["remount", "bind"] + options) + ["--", target])
  }

  /// The pod's own mount keeps the file system, also when that is unmounted from its usual place. It includes the
  /// mounts below the directory, unless those of all pods are among them.
  func bindOnThisThread(_ directory: String, at target: String) throws {
    let holdsPods = layout.root.split(separator: "/").starts(with: directory.split(separator: "/"))
    guard mount(directory, target, nil, UInt(holdsPods ? MS_BIND : MS_BIND | MS_REC), nil) != 0 else {
      return
    }
    guard errno == ENOTDIR else { throw FileError(action: "mount", path: directory, errno: errno) }
    throw Failure("\(directory) is neither a directory nor a block device", isFinal: true)
  }

  func unpublish(_ record: VolumeRecord, podUID: String) async throws {
    try await BlockingThread.run { try unpublishOnThisThread(record, podUID: podUID) }
  }

  func unpublishOnThisThread(_ record: VolumeRecord, podUID: String) throws {
    let path = layout.targetPath(record, podUID)
    do { try Self.unmountOnThisThread(path, of: record) } catch let error as FileError {
      // Mounts below a directory keep it busy. Their peers in its usual place must not be detached with them.
      guard error.code == EBUSY, record.plugin == .local, !layout.hasStage(record),
        mount(nil, path, nil, UInt(MS_REC | MS_PRIVATE), nil) == 0,
        umount2(path, Int32(UMOUNT_NOFOLLOW | MNT_DETACH)) == 0
      else { throw error }
    }
  }

  /// Whoever has enlarged a raw device, or the file system around a directory, has left nothing to do.
  func expand(_ use: VolumeUse) async throws {
    let device = Self.source(of: use)
    guard !use.record.isBlock, try await Self.isDevice(device) else { return }
    try await growFileSystem(on: device, mountedAt: layout.stagingPath(use.record))
  }

  func growFileSystem(on device: String, mountedAt path: String) async throws {
    switch try await signatures(on: device)["TYPE"] ?? "" {
    case "ext3", "ext4": _ = try await run("resize2fs", [device])
    case "xfs": _ = try await run("xfs_growfs", ["-d", path])
    case "btrfs": _ = try await run("btrfs", ["filesystem", "resize", "max", path])
    case let type:
      throw Failure("a file system of type \(type) cannot be expanded while mounted", isFinal: true)
    }
  }

  static func unmount(_ path: String, of record: VolumeRecord) async throws {
    try await BlockingThread.run { try unmountOnThisThread(path, of: record) }
  }

  /// A device that is still in use must not be reported as free, so only an NFS export is unmounted lazily: calls that
  /// wait for a dead server keep its mount busy. `MNT_FORCE` would also fail the writes of other pods to that export.
  static func unmountOnThisThread(_ path: String, of record: VolumeRecord) throws {
    while umount2(path, Int32(UMOUNT_NOFOLLOW)) == 0 {}
    if errno == EBUSY, record.plugin == .nfs, umount2(path, Int32(UMOUNT_NOFOLLOW | MNT_DETACH)) == 0 {
      return
    }
    guard errno == EINVAL || errno == ENOENT else {
      throw FileError(action: "unmount", path: path, errno: errno)
    }
  }

  static func usage(at path: String) async -> VolumeUsage? {
    try? await BlockingThread.run { () -> VolumeUsage? in
      var (usage, system) = (VolumeUsage(), statvfs())
      if FileStatus.kind(of: path) == .blockDevice {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        usage.capacityBytes = Int64(max(lseek(descriptor, 0, SEEK_END), 0))
        return usage
      }
      guard statvfs(path, &system) == 0 else { return nil }
      func bytes(_ blocks: UInt) -> Int64 { Int64(clamping: blocks &* system.f_frsize) }
      (usage.capacityBytes, usage.availableBytes) = (bytes(system.f_blocks), bytes(system.f_bavail))
      usage.usedBytes = bytes(system.f_blocks - min(system.f_bfree, system.f_blocks))
      (usage.inodes, usage.inodesFree) = (Int64(clamping: system.f_files), Int64(clamping: system.f_ffree))
      usage.inodesUsed = Int64(clamping: system.f_files - min(system.f_ffree, system.f_files))
      return usage
    }
  }

  // MARK: Formatting

  /// Returns the type to mount the device as, after checking its file system or making one.
  func prepareFileSystem(on device: String, for use: VolumeUse) async throws -> String {
    func refusal(_ text: String) -> Failure { Failure("\(device) \(text)", isFinal: true) }
    let found = try await signatures(on: device)
    if let type = found["TYPE"] {
      // The driver of ext4 also mounts its predecessors.
      guard ["", type].contains(use.fsType) || (use.fsType == "ext4" && ["ext2", "ext3"].contains(type))
      else {
        throw refusal("holds \(type), not \(use.fsType). Correct the volume's fsType")
      }
      if !use.mountOptions.contains("ro") { try await checkFileSystem(type, on: device) }
      return use.fsType.isEmpty ? type : use.fsType
    }
    guard found.isEmpty else {
      throw refusal("has a partition table. Name a partition, or erase the table with wipefs")
    }
    guard !use.isReadOnly, !use.mountOptions.contains("ro") else {
      throw refusal("has no file system, and is not formatted for a read-only use")
    }
    let type = use.fsType.isEmpty ? "ext4" : use.fsType
    guard !type.contains("/") else { throw refusal("cannot be formatted as \(type)") }
    try await Self.checkIsReadable(device)
    _ = try await run("mkfs." + type, (type.hasPrefix("ext") ? ["-q", "-m0"] : []) + [device])
    return type
  }

  /// Nothing else checks such a device, since it is in no fstab. As upstream, only errors that are known to remain
  /// keep it from being mounted: the statuses from 8 on say that there was no check (fsck(8)).
  private func checkFileSystem(_ type: String, on device: String) async throws {
    guard isInstalled("fsck." + type) else { return }
    do { _ = try await run("fsck." + type, ["-a", device]) } catch let failure as Program.Failure {
      guard let status = failure.exitCode else { throw failure }
      guard (4..<8).contains(status) else { return }
      throw Failure(
        "\(device) has errors that fsck cannot repair by itself. Run `fsck \(device)` on the node. \(failure)",
        isFinal: true)
    }
  }

  private func signatures(on device: String) async throws -> [String: String] {
    var output = ""
    do {
      output = try await run("blkid", ["-p", "-s", "TYPE", "-s", "PTTYPE", "-o", "export", device])
    } catch let failure as Program.Failure where failure.exitCode == 2 {
      // It has found nothing, or could not read the device. `checkIsReadable` tells those apart.
    }
    var found: [String: String] = [:]
    for fields in output.split(separator: "\n").map({ $0.split(separator: "=", maxSplits: 1) })
    where fields.count == 2 && fields[0].hasSuffix("TYPE") {
      found[String(fields[0])] = String(fields[1])
    }
    return found
  }

  private static func checkIsReadable(_ device: String) async throws {
    try await BlockingThread.run {
      let descriptor = open(device, O_RDONLY | O_CLOEXEC)
      guard descriptor >= 0 else { throw FileError(action: "open", path: device, errno: errno) }
      defer { close(descriptor) }
      var bytes = [UInt8](repeating: 0, count: 1 << 20)
      let count = read(descriptor, &bytes, 1 << 20)
      guard count >= 0 else { throw FileError(action: "read", path: device, errno: errno) }
      guard count == bytes.count else {
        throw Failure("cannot read the first MiB of \(device)", isFinal: true)
      }
    }
  }

  // MARK: Looking

  private static func source(of use: VolumeUse) -> String {
    use.location.hasPrefix("/") ? use.location : "/" + use.location
  }

  private static func flag(_ options: [String]) -> [String] {
    options.isEmpty ? [] : ["-o", options.joined(separator: ",")]
  }

  private static func isDevice(_ path: String) async throws -> Bool {
    try await BlockingThread.run {
      guard let status = try? FileStatus(path) else {
        throw Failure("path \"\(path)\" does not exist", isFinal: true)
      }
      return status.kind == .blockDevice
    }
  }

  static func isMounted(_ path: String) async throws -> Bool {
    try await BlockingThread.run { try isMountedOnThisThread(path) }
  }

  /// Asks the mount table, which also knows bind mounts and does not wait for a server. It has no links in its paths.
  static func isMountedOnThisThread(_ path: String) throws -> Bool {
    let slash = path.lastIndex(of: "/") ?? path.startIndex
    guard let parent = realpath(String(path[..<slash]), nil) else { return false }
    defer { free(parent) }
    let escaped = (String(cString: parent) + path[slash...]).replacing("\\", with: "\\134")
      .replacing(" ", with: "\\040")
    let (table, field) = (try SmallFile.read(mountTable, limit: 64 << 20), " \(escaped) ")
    return (table + [0]).withUnsafeBytes {
      strstr($0.baseAddress!.assumingMemoryBound(to: CChar.self), field) != nil
    }
  }
}
