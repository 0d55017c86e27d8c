internal import Glibc
internal import Host

enum FileReading {
  static func bytes(_ path: String) throws(KubeConfigError) -> [UInt8] {
    do { return try SmallFile.read(path) } catch { throw KubeConfigError(error.description) }
  }

  static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// Also true of a path at which nothing exists, so that reading it fails.
  static func isRegular(_ path: String) -> Bool { (FileStatus.kind(of: path) ?? .regular) == .regular }

  static func environment(_ name: String) -> String? {
    guard let value = getenv(name) else { return nil }
    return String(cString: value)
  }
}
