internal import Host

#if canImport(Glibc)
  internal import Glibc
#endif

/// The few things that a simulation does with real files: LMDB's lie in memory, but they are files.
enum Files {
  static func make(_ directory: String) {
    mkdir(directory, 0o700)
  }

  /// With all that is in it.
  static func remove(_ path: String) {
    guard unlink(path) != 0 else { return }
    for name in (try? Directories.names(in: path)) ?? [] { remove(path + "/" + name) }
    rmdir(path)
  }
}
