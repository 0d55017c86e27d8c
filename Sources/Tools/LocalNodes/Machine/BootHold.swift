import Glibc

/// Lets a node boot beside the API servers. While it exists, the node starts containerd and loads its images, but
/// starts no client of the API, which would begin with errors and back off.
///
/// It is a lock on the node's directory for Kubernetes, so it ends with its process, however that ends.
package final class BootHold {
  private let directory: Int32

  /// Returns nil if the lock cannot be taken. The node then boots without waiting.
  package init?(_ node: LocalNode) {
    directory = open(node.kubernetesDirectory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard directory >= 0, flock(directory, LOCK_EX | LOCK_NB) == 0 else { return nil }
  }

  deinit { if directory >= 0 { close(directory) } }

  /// `path` is that directory, as the caller sees it.
  static func exists(at path: String) -> Bool {
    let directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard directory >= 0 else { return false }
    defer { close(directory) }
    return flock(directory, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
  }
}
