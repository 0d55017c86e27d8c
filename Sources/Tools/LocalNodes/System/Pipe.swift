import Glibc
import Host

/// A pipe that is closed when it is released.
final class Pipe {
  let readEnd: Int32
  private(set) var writeEnd: Int32

  init() throws(CommandFailure) {
    var ends: [Int32] = [-1, -1]
    try check(pipe(&ends), "create a pipe")
    (readEnd, writeEnd) = (ends[0], ends[1])
  }

  deinit {
    close(readEnd)
    closeWriteEnd()
  }

  func closeWriteEnd() {
    if writeEnd >= 0 { close(writeEnd) }
    writeEnd = -1
  }

  /// Keeps the first 4 MiB.
  func readToEnd() -> String {
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16_384)
    while true {
      let count = read(readEnd, &buffer, buffer.count)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return String(decoding: bytes, as: UTF8.self) }
      if bytes.count < 4 << 20 { bytes += buffer[..<count] }
    }
  }
}
