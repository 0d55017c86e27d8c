internal import Glibc

/// Small files, read and written whole.
package enum Files {
  private static let maxBytes = 16 << 20

  /// nil for what can't be read, or is too long.
  package static func read(_ path: String) -> [UInt8]? {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { return nil }
    defer { close(file) }
    var bytes: [UInt8] = []
    var piece = [UInt8](repeating: 0, count: 65536)
    while bytes.count <= maxBytes {
      let count = Glibc.read(file, &piece, piece.count)
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { return nil }
      if count == 0 { return bytes }
      bytes += piece[..<count]
    }
    return nil
  }

  /// The new content takes the place of the old in one step. False, with `errno` set, when it can't.
  static func replace(_ path: String, _ bytes: [UInt8], mode: mode_t) -> Bool {
    let new = path + ".new"
    unlink(new)
    let file = open(new, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard file >= 0 else { return false }
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { write(file, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else {
        close(file)
        return false
      }
      rest = rest.dropFirst(count)
    }
    let isSynced = fsync(file) == 0
    close(file)
    return isSynced && rename(new, path) == 0
  }
}
