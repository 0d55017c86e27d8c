import Glibc

package enum LogTail {
  /// The file's last lines, of its last 16 KiB; none where it can't be read.
  package static func lines(of path: String, count: Int) -> [String] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return [] }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: 16_384)
    let size = lseek(descriptor, 0, SEEK_END)
    let read = pread(descriptor, &bytes, bytes.count, max(0, size - bytes.count))
    guard read > 0 else { return [] }
    return String(decoding: bytes[..<read], as: UTF8.self).split(separator: "\n").suffix(count).map(
      String.init)
  }
}
