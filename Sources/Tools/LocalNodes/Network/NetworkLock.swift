import Glibc
import Host

/// Keeps two clusters from choosing ranges, or changing IP forwarding, at the same time. It is a lock on the
/// network namespace itself, so it leaves no file behind.
final class NetworkLock {
  private let namespace: Int32

  init() throws(CommandFailure) {
    namespace = try check(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), "open the network namespace")
    // Any user can take this lock, so nobody may wait for it without end.
    for _ in 0..<500 {
      if flock(namespace, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK { return }
      usleep(20_000)
    }
  }

  deinit { close(namespace) }
}
