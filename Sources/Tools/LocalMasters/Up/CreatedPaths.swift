import FoundationEssentials
import Glibc
package import Host

/// What an `up` adds to the file system before it starts a server, so that one that is refused leaves nothing behind.
package struct CreatedPaths {
  private var paths: [(path: String, withContents: Bool)] = []

  package init() {}

  /// Creates a directory and its parents. They are removed only while they are empty, because a `master` that was
  /// started meanwhile may have its data there.
  package mutating func createDirectory(_ path: String) throws(CommandFailure) {
    note(path, withContents: false)
    try Directories.create(path)
  }

  /// Call it before a file or a directory is created that only `up` writes.
  package mutating func willCreate(_ path: String) { note(path, withContents: true) }

  /// Removes those that did not exist before.
  package func remove() {
    for (path, withContents) in paths.reversed() {
      if withContents { try? FileManager.default.removeItem(atPath: path) } else { rmdir(path) }
    }
  }

  private mutating func note(_ path: String, withContents: Bool) {
    // Once its parents exist, such a path may name a directory that is not new.
    guard !path.split(separator: "/").contains("..") || !withContents || parentExists(of: path) else {
      return
    }
    guard !path.isEmpty, faccessat(AT_FDCWD, path, F_OK, AT_SYMLINK_NOFOLLOW) != 0, errno == ENOENT else {
      return
    }
    if let slash = path.lastIndex(of: "/") { note(String(path[..<slash]), withContents: false) }
    paths.append((path, withContents))
  }

  private func parentExists(of path: String) -> Bool {
    path.lastIndex(of: "/").map { access(String(path[...$0]), F_OK) == 0 } ?? true
  }
}
