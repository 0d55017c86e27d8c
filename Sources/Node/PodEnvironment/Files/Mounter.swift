internal import CLinux
internal import Glibc

/// The operations that need root.
protocol Mounter: Sendable {
  func isMemoryMounted(at path: String) -> Bool
  /// A size of nil leaves the kernel's default.
  func mountMemory(at path: String, bytes: Int64?) throws(PodEnvironmentError)
  func mountHugePages(at path: String, size: Int64) throws(PodEnvironmentError)
  func bind(_ source: OpenFile, at path: String) throws(PodEnvironmentError)
  /// Detaches the topmost mount, and returns whether there was one.
  func unmount(_ name: OpenFile.Name, in directory: OpenFile) throws(PodEnvironmentError) -> Bool
}

struct LinuxMounter: Mounter {
  func isMemoryMounted(at path: String) -> Bool {
    guard let own = stat(path: path), let parent = stat(path: path + "/..") else { return false }
    return own.st_dev != parent.st_dev
  }

  func mountMemory(at path: String, bytes: Int64?) throws(PodEnvironmentError) {
    let options = "mode=1777" + (bytes.map { ",size=\($0)" } ?? "")
    // Secrets must not reach the disk. Kernels before 6.4 don't know the option.
    if mount("tmpfs", path, "tmpfs", 0, options + ",noswap") == 0 { return }
    guard mount("tmpfs", path, "tmpfs", 0, options) == 0 else { throw .system("mount a tmpfs on", path) }
  }

  func mountHugePages(at path: String, size: Int64) throws(PodEnvironmentError) {
    guard mount("nodev", path, "hugetlbfs", 0, "pagesize=\(size)") == 0 else {
      throw .system("mount a hugetlbfs on", path)
    }
  }

  func bind(_ source: OpenFile, at path: String) throws(PodEnvironmentError) {
    defer { withExtendedLifetime(source) {} }
    guard mount(source.pinnedPath, path, nil, UInt(MS_BIND), nil) == 0 else { throw .system("mount", path) }
  }

  func unmount(_ name: OpenFile.Name, in directory: OpenFile) throws(PodEnvironmentError) -> Bool {
    defer { withExtendedLifetime(directory) {} }
    let path = "\(directory.pinnedPath)/\(String(cString: name))"
    if umount2(path, Int32(UMOUNT_NOFOLLOW)) == 0 { return true }
    if errno == EINVAL || errno == ENOENT { return false }
    // Mounts below a busy one may have peers elsewhere on the node, which must not be detached with them.
    guard errno == EBUSY, mount(nil, path, nil, UInt(MS_REC | MS_PRIVATE), nil) == 0,
      umount2(path, Int32(UMOUNT_NOFOLLOW | MNT_DETACH)) == 0
    else { throw .system("unmount", directory.path(of: name)) }
    return true
  }
}
