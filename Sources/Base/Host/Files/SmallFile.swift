import Glibc

/// Reads and writes files that fit in memory, such as configuration, keys and certificates.
package enum SmallFile {
  /// Reads the whole file. The limit turns a mistaken path, such as a database or /dev/zero, into an error.
  package static func read(_ path: String, limit: Int = 16 << 20) throws(FileError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError("read", path, code: errno) }
    defer { close(descriptor) }
    guard let bytes = readAll(from: descriptor, limit: limit) else {
      throw FileError("read", path, code: errno)
    }
    if bytes.count <= limit { return bytes }
    let size = limit.isMultiple(of: 1 << 20) ? "\(limit >> 20) MiB" : "\(limit) bytes"
    throw FileError("read", path, cause: "it is larger than \(size)")
  }

  /// Returns nil only if nothing exists at the path. A dangling symbolic link is an error.
  package static func readIfPresent(_ path: String, limit: Int = 16 << 20) throws(FileError) -> [UInt8]? {
    var status = stat()
    if lstat(path, &status) != 0, errno == ENOENT { return nil }
    return try read(path, limit: limit)
  }

  /// Reads UTF-8 text, or UTF-16 text with a byte order mark, which Windows PowerShell writes by default.
  /// The byte order mark is removed.
  package static func readText(_ path: String, limit: Int = 16 << 20) throws(FileError) -> String {
    guard let text = text(of: try read(path, limit: limit)) else {
      throw FileError("read", path, cause: "it is not UTF-8 text")
    }
    return text
  }

  /// Decodes the content of a file as `readText` does.
  package static func text(of bytes: [UInt8]) -> String? {
    let isLittleEndian = bytes.starts(with: [0xFF, 0xFE])
    guard isLittleEndian || bytes.starts(with: [0xFE, 0xFF]) else {
      return String(
        validating: bytes.dropFirst(bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0), as: UTF8.self)
    }
    guard bytes.count.isMultiple(of: 2) else { return nil }
    let units = stride(from: 2, to: bytes.count, by: 2).map { index in
      let unit = UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1])
      return isLittleEndian ? unit.byteSwapped : unit
    }
    return String(validating: units, as: UTF16.self)
  }

  /// Replaces the file atomically and durably, by way of `PATH.new`. Writers must exclude each other.
  ///
  /// If the final sync of the directory fails, this throws although the file has its new content. A directory
  /// that can never be synced is no error: see `unsyncableDirectoryCodes`.
  package static func replace(_ path: String, with bytes: [UInt8], mode: UInt32 = 0o644) throws(FileError) {
    try replace(path, with: bytes, mode: mode, syncDirectory: { fsync($0) })
  }

  /// `syncDirectory` is fsync(2), except in tests.
  static func replace(
    _ path: String, with bytes: [UInt8], mode: UInt32, syncDirectory: (Int32) -> Int32
  ) throws(FileError) {
    let temporary = path + ".new"
    unlink(temporary)
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw FileError("write", path, code: errno) }
    defer { close(descriptor) }
    guard writeAll(bytes, to: descriptor), fsync(descriptor) == 0, rename(temporary, path) == 0 else {
      let error = FileError("write", path, code: errno)
      unlink(temporary)
      throw error
    }
    do throws(FileError) {
      try DurableFile.syncDirectory(of: path, using: syncDirectory)
    } catch {
      guard unsyncableDirectoryCodes.contains(error.code) else { throw error }
    }
  }

  /// The first two mean that we may write to the directory but not read it, so it cannot be opened. With the
  /// others, file systems report that they do not sync directories.
  private static let unsyncableDirectoryCodes: [Int32] = [EACCES, EPERM, EINVAL, EOPNOTSUPP, ENOSYS, EBADF]

  /// Reads to the end of the file, or until it has more than `limit` bytes. Returns nil with `errno` set.
  package static func readAll(from descriptor: Int32, limit: Int) -> [UInt8]? {
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16_384)
    while bytes.count <= limit {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { return nil }
      if count == 0 { break }
      bytes += buffer[..<count]
    }
    return bytes
  }

  /// Returns false with `errno` set.
  static func writeAll(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return false }
      rest = rest.dropFirst(count)
    }
    return true
  }
}
