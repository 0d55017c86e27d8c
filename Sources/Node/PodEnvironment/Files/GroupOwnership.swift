internal import Glibc

/// Gives a volume to a pod's `fsGroup`.
struct GroupOwnership: Equatable, Sendable {
  var group: gid_t
  /// The policy `OnRootMismatch`.
  var trustsRoot = false
  /// Storage such as NFS with `root_squash` refuses the change, and is used as it is.
  var acceptsRefusal = false

  /// The bits that the group needs. With setgid, new files in a directory get its group.
  static func bits(isDirectory: Bool, isReadOnly: Bool) -> mode_t {
    (isReadOnly ? 0o440 : 0o660) | (isDirectory ? 0o2110 : 0)
  }

  /// The root comes last, so that a change that was interrupted is not taken for complete.
  func apply(to root: OpenFile) throws(PodEnvironmentError) {
    if trustsRoot, isOwned(try root.status()) { return }
    try root.walk { directory, name, status throws(PodEnvironmentError) in
      guard !isOwned(status), let file = try? directory.open(name, flags: OpenFile.pinOnly) else { return }
      try change(file)
    }
    try change(root)
  }

  private func isOwned(_ status: stat) -> Bool {
    let bits = Self.bits(isDirectory: status.type == S_IFDIR, isReadOnly: false)
    return status.st_gid == group && status.st_mode & bits == bits
  }

  private func change(_ file: OpenFile) throws(PodEnvironmentError) {
    do { try setGroupAndMode(of: file) } catch {
      let refusals = [EPERM, EACCES, EROFS, ENOTSUP, ENOSYS, EDQUOT, ESTALE]
      guard acceptsRefusal, refusals.contains(error.code) else { throw error }
    }
  }

  private func setGroupAndMode(of file: OpenFile) throws(PodEnvironmentError) {
    defer { withExtendedLifetime(file) {} }
    let status = try file.status()
    let emptyPath: Int32 = 0x1000  // AT_EMPTY_PATH
    guard fchownat(file.descriptor, "", .max, group, emptyPath) == 0 else {
      throw .system("change the group of", file.path)
    }
    guard status.type != S_IFLNK else { return }
    let mode = status.permissions | Self.bits(isDirectory: status.type == S_IFDIR, isReadOnly: false)
    guard chmod(file.pinnedPath, mode) == 0 else { throw .system("change the mode of", file.path) }
  }
}
