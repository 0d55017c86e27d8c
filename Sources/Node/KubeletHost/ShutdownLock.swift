internal import Glibc
internal import Host
internal import Primitives
internal import Supervision

/// Holds up a shutdown of the machine. tern-shutdown.service, which systemd stops before the kubelet and the runtime,
/// creates the file `requested`, and waits for `lock` for as many seconds as that file says.
///
/// Upstream takes an inhibitor lock instead, which needs logind and a change of its configuration.
struct ShutdownLock: Sendable {
  private let descriptor: Int32

  init(timeout: Duration) throws(CommandFailure) {
    // Whoever can open the file can hold up a shutdown.
    mkdir(ShutdownFile.directory, 0o700)
    descriptor = open(ShutdownFile.lock, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    // The margin is for noticing the request.
    let seconds = "\(timeout.components.seconds + 5)\n"
    guard descriptor >= 0, write(descriptor, seconds, seconds.utf8.count) > 0,
      flock(descriptor, LOCK_SH | LOCK_NB) == 0
    else {
      let cause = errnoText(errno)
      if descriptor >= 0 { close(descriptor) }
      throw CommandFailure("cannot lock \(ShutdownFile.lock): \(cause)")
    }
  }

  var isRequested: Bool { access(ShutdownFile.request, F_OK) == 0 }

  /// Call it once.
  func release() { close(descriptor) }
}
