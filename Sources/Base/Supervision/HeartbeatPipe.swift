internal import Glibc

/// The supervisor's side of one child's `Heartbeat`. It keeps both ends, so it serves each of the child's processes.
final class HeartbeatPipe {
  /// For the child.
  let writeEnd: Int32
  private let readEnd: Int32

  /// Fails if no descriptor is left.
  init?() {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { return nil }
    for end in ends {
      _ = fcntl(end, F_SETFD, FD_CLOEXEC)
      _ = fcntl(end, F_SETFL, O_NONBLOCK)
    }
    (readEnd, writeEnd) = (ends[0], ends[1])
    _ = fcntl(writeEnd, F_SETOWN, getpid())
  }

  deinit {
    close(readEnd)
    close(writeEnd)
  }

  /// Returns whether a heartbeat has come since the last call.
  func drain() -> Bool {
    var bytes = [UInt8](repeating: 0, count: 1 << 12)
    return read(readEnd, &bytes, bytes.count) > 0
  }
}
