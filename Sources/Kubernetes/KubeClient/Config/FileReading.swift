internal import Glibc

enum FileReading {
  private static let limit = 16 << 20

  /// Throws what the operating system says.
  static func bytes(_ path: String) throws(KubeConfigError) -> [UInt8] {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { throw failure(path) }
    defer { close(file) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while true {
      let count = read(file, &buffer, buffer.count)
      if count == 0 { return bytes }
      if count < 0 {
        if errno == EINTR { continue }
        throw failure(path)
      }
      guard bytes.count + count <= limit else {
        throw KubeConfigError("\(path) is larger than \(limit) bytes")
      }
      bytes += buffer[..<count]
    }
  }

  static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  static func environment(_ name: String) -> String? {
    guard let value = getenv(name) else { return nil }
    return String(cString: value)
  }

  private static func failure(_ path: String) -> KubeConfigError {
    KubeConfigError("\(path): \(String(cString: strerror(errno)))")
  }
}
