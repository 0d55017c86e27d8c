import Glibc

/// Expands the home directory in paths that no shell has seen.
package enum HomeDirectory {
  /// Replaces a leading `~`, `~user`, `$HOME` or `${HOME}`. Returns nil if that home directory is unknown.
  ///
  /// A path that exists as written is returned unchanged. Earlier versions expanded nothing, and may have
  /// stored data in a directory named `~`.
  package static func expand(_ path: String) -> String? {
    let first = path.prefix { $0 != "/" }
    let isOwn = ["~", "$HOME", "${HOME}"].contains(first)
    guard isOwn || first.hasPrefix("~"), access(path, F_OK) != 0 else { return path }
    let home = isOwn ? own : getpwnam(String(first.dropFirst())).map { String(cString: $0.pointee.pw_dir) }
    return home.map { $0 + path[first.endIndex...] }
  }

  private static var own: String? {
    if let variable = getenv("HOME"), variable.pointee != 0 { return String(cString: variable) }
    return getpwuid(getuid()).map { String(cString: $0.pointee.pw_dir) }
  }
}
