internal import Glibc

/// Removes files for `tern reset` as the kubelet removes a pod's: a mount is detached, and nothing on it or behind a
/// symbolic link is touched.
package enum FileTree {
  /// Returns nil if the directory is missing, or is a symbolic link.
  package static func names(in directory: String) throws(PodEnvironmentError) -> [String]? {
    try open(directory)?.names()
  }

  /// The directory itself stays, and may be a mount point.
  package static func removeEntries(
    of directory: String, where isDoomed: (String) -> Bool
  ) throws(PodEnvironmentError) {
    guard let parent = try open(directory) else { return }
    for name in try parent.names() where isDoomed(name) {
      try parent.removeTree(name, mounter: LinuxMounter())
    }
  }

  private static func open(_ directory: String) throws(PodEnvironmentError) -> OpenFile? {
    do {
      return try OpenFile(path: directory, flags: O_RDONLY | O_DIRECTORY | O_NOFOLLOW)
    } catch {
      guard [ENOENT, ENOTDIR, ELOOP].contains(error.code) else { throw error }
      return nil
    }
  }
}
