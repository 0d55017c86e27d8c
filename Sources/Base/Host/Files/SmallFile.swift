import Glibc

/// A file could not be read or written. The description names the file and the cause.
package struct FileError: Error, Hashable, CustomStringConvertible {
  package enum Operation: String, Sendable {
    case read, write
  }

  package var operation: Operation
  package var path: String
  /// For example `Permission denied`.
  package var cause: String
  /// The value of `errno`, or 0 if no system call failed.
  package var code: Int32

  package var description: String { "cannot \(operation.rawValue) \(path): \(cause)" }

  init(_ operation: Operation, _ path: String, code: Int32 = 0, cause: String? = nil) {
    self.operation = operation
    self.path = path
    self.code = code
    self.cause = cause ?? String(cString: strerror(code))
  }
}

/// Reads and writes files that fit in memory, such as configuration, keys and certificates.
package enum SmallFile {
  /// Reads the whole file. The limit turns a mistaken path, such as a database or /dev/zero, into an error.
  package static func read(_ path: String, limit: Int = 16 << 20) throws(FileError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError(.read, path, code: errno) }
    defer { close(descriptor) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16_384)
    while bytes.count <= limit {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw FileError(.read, path, code: errno) }
      if count == 0 { return bytes }
      bytes += buffer[..<count]
    }
    let size = limit.isMultiple(of: 1 << 20) ? "\(limit >> 20) MiB" : "\(limit) bytes"
    throw FileError(.read, path, cause: "it is larger than \(size)")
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
      throw FileError(.read, path, cause: "it is not UTF-8 text")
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
  package static func replace(_ path: String, with bytes: [UInt8], mode: UInt32 = 0o644) throws(FileError) {
    let temporary = path + ".new"
    unlink(temporary)
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw FileError(.write, path, code: errno) }
    defer { close(descriptor) }
    guard writeAll(bytes, to: descriptor), fsync(descriptor) == 0, rename(temporary, path) == 0 else {
      let error = FileError(.write, path, code: errno)
      unlink(temporary)
      throw error
    }
    let parent = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    let directory = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard directory >= 0 else { return }
    fsync(directory)
    close(directory)
  }

  private static func writeAll(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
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
