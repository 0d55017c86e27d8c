internal import CLinux
internal import Glibc
internal import Host

/// The directories in which plugins make their sockets. With SELinux, a confined container can do that only where the
/// directory has the label of containers' files.
struct PluginDirectories {
  private static let context = "system_u:object_r:container_file_t:s0"

  let root: String
  var hasSELinux = access("/sys/fs/selinux/enforce", F_OK) == 0

  /// Returns the failures.
  func label() -> [FileError] {
    guard hasSELinux else { return [] }
    return ["plugins", "plugins_registry", "device-plugins"].compactMap { name in
      let path = "\(root)/\(name)"
      guard setxattr(path, "security.selinux", Self.context, Self.context.utf8.count, 0) != 0 else {
        return nil
      }
      return FileError(action: "set the SELinux label of", path: path, errno: errno)
    }
  }
}
