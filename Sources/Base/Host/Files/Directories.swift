import Glibc

package enum Directories {
  /// Creates the directory and any missing parents.
  package static func create(_ directory: String) throws(CommandFailure) {
    var path = directory.hasPrefix("/") ? "/" : ""
    for part in directory.split(separator: "/") {
      path += path.isEmpty || path.hasSuffix("/") ? String(part) : "/" + part
      guard mkdir(path, 0o700) != 0, errno != EEXIST else { continue }
      throw CommandFailure(
        "cannot create directory \(path): \(String(cString: strerror(errno))). "
          + "Choose a writable directory in cluster.conf or with --data-dir.")
    }
  }

  /// The directory's path from the root; as it was given where it can't be resolved.
  package static func absolute(_ directory: String) -> String {
    guard let resolved = realpath(directory, nil) else { return directory }
    defer { free(resolved) }
    return String(cString: resolved)
  }
}
