import Glibc
import Primitives

package enum Directories {
  /// What a listing tells about a name. Neither links nor mount points are followed.
  package struct Entry: Sendable {
    package let name: String
    package let isDirectory: Bool
    package let inode: UInt64
  }

  /// TMPDIR, or else /var/tmp. Unlike /tmp, which is often in memory, it suits files that are large or synced.
  package static var temporary: String {
    getenv("TMPDIR").flatMap { $0.pointee == 0 ? nil : String(cString: $0) } ?? "/var/tmp"
  }

  /// Creates a data directory and any missing parents, for their owner alone.
  package static func create(_ directory: String) throws(CommandFailure) {
    do {
      try create(directory, mode: 0o700)
    } catch {
      throw CommandFailure(
        "cannot create directory \(error.path): \(errnoText(error.code)). "
          + "Choose a writable directory in cluster.conf or with --data-dir.")
    }
  }

  /// Creates the directory and any missing parents. The umask applies to `mode`.
  package static func create(_ directory: String, mode: UInt32) throws(FileError) {
    var path = directory.hasPrefix("/") ? "/" : ""
    for part in directory.split(separator: "/") {
      path += path.isEmpty || path.hasSuffix("/") ? String(part) : "/" + part
      guard mkdir(path, mode) != 0, errno != EEXIST else { continue }
      throw FileError(action: "create", path: path, errno: errno)
    }
  }

  /// Returns the names in a directory, sorted, without `.` and `..`. A directory that does not exist has none.
  ///
  /// Any other failure throws, so that no caller takes a directory that it cannot read for an empty one.
  package static func names(in directory: String) throws(FileError) -> [String] {
    try entries(in: directory).map(\.name).sorted()
  }

  /// As `names(in:)`, but in no particular order.
  package static func entries(in directory: String) throws(FileError) -> [Entry] {
    guard let stream = opendir(directory) else {
      let code = errno
      if code == ENOENT { return [] }
      throw FileError("list", directory, code: code)
    }
    defer { closedir(stream) }
    var entries: [Entry] = []
    while true {
      errno = 0
      guard let entry = readdir(stream) else { break }
      // An entry is only as long as its name, so copying all of `d_name` could read past the buffer.
      let start = UnsafeRawPointer(entry) + (MemoryLayout<dirent>.offset(of: \.d_name) ?? 0)
      let name = String(cString: start.assumingMemoryBound(to: CChar.self))
      guard name != ".", name != ".." else { continue }
      // Some file systems list no types, such as XFS without `ftype`.
      let isDirectory =
        entry.pointee.d_type == DT_UNKNOWN
        ? FileStatus.kind(of: "\(directory)/\(name)", followingLink: false) == .directory
        : entry.pointee.d_type == DT_DIR
      entries.append(Entry(name: name, isDirectory: isDirectory, inode: UInt64(entry.pointee.d_ino)))
    }
    let code = errno
    // A directory of /proc disappears with its process.
    guard code == 0 || code == ENOENT || code == ESRCH else { throw FileError("list", directory, code: code) }
    return entries
  }

  /// Nil if it is unknown. The blocks that are reserved for root do not count, because not every root may use them.
  package static func freeBytes(in directory: String) -> Int? {
    var status = statvfs()
    guard statvfs(directory, &status) == 0 else { return nil }
    return Int(clamping: UInt64(status.f_bavail) &* UInt64(status.f_frsize))
  }

  /// The directory's path from the root; as it was given where it can't be resolved.
  package static func absolute(_ directory: String) -> String {
    guard let resolved = realpath(directory, nil) else { return directory }
    defer { free(resolved) }
    return String(cString: resolved)
  }
}
