import Glibc

/// The single steps of a crash-safe change to a directory, for callers that decide the order themselves.
///
/// Only the owner may access what they create. An error names the system call that failed, and no failed sync
/// is tolerated. To replace one file, use `SmallFile.replace`.
package enum DurableFile {
  /// Returns the whole file, or nil if it does not exist.
  package static func contents(of path: String) throws(FileError) -> [UInt8]? {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else {
      if errno == ENOENT { return nil }
      throw FileError(action: "open", path: path, errno: errno)
    }
    defer { close(file) }
    guard let bytes = SmallFile.readAll(from: file, limit: .max) else {
      throw FileError(action: "read", path: path, errno: errno)
    }
    return bytes
  }

  /// Creates or overwrites the file and syncs it. A new file's name is durable only after `syncDirectory(of:)`.
  package static func write(_ bytes: [UInt8], to path: String) throws(FileError) {
    let file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw FileError(action: "create", path: path, errno: errno) }
    defer { close(file) }
    guard SmallFile.writeAll(bytes, to: file) else {
      throw FileError(action: "write", path: path, errno: errno)
    }
    guard fsync(file) == 0 else { throw FileError(action: "sync", path: path, errno: errno) }
  }

  /// Writes the file's contents to `target`, as `write` does. Does nothing if the file does not exist.
  package static func copy(_ path: String, to target: String) throws(FileError) {
    guard let bytes = try contents(of: path) else { return }
    try write(bytes, to: target)
  }

  /// Removes the file if it exists. The removal is durable only after `syncDirectory(of:)`.
  package static func remove(_ path: String) throws(FileError) {
    guard unlink(path) == 0 || errno == ENOENT else {
      throw FileError(action: "remove", path: path, errno: errno)
    }
  }

  /// Creates the directory and any missing parents durably. Otherwise a crash could lose the directory, and with
  /// it the files that were synced in it.
  package static func createDirectory(_ path: String) throws(FileError) {
    var built = path.hasPrefix("/") ? "" : "."
    for part in path.split(separator: "/") {
      built += "/\(part)"
      if mkdir(built, 0o700) == 0 {
        try syncDirectory(of: built)
      } else if errno != EEXIST {
        throw FileError(action: "create directory", path: built, errno: errno)
      }
    }
  }

  /// Syncs the directory that contains `path`, which makes the names in it durable.
  package static func syncDirectory(of path: String) throws(FileError) {
    try syncDirectory(of: path, using: { fsync($0) })
  }

  static func syncDirectory(of path: String, using sync: (Int32) -> Int32) throws(FileError) {
    let parent = path.lastIndex(of: "/").map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? "."
    let descriptor = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError(action: "open directory", path: parent, errno: errno) }
    defer { close(descriptor) }
    guard sync(descriptor) == 0 else { throw FileError(action: "sync directory", path: parent, errno: errno) }
  }
}
