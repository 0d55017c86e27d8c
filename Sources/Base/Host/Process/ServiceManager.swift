import Glibc
package import Logging
import Primitives

/// The messages of sd_notify(3), by which a unit of `Type=notify` tells systemd its state.
package enum ServiceManager {
  package enum State: String {
    case ready = "READY=1"
    case stopping = "STOPPING=1"
  }

  /// Does nothing unless `NOTIFY_SOCKET` is set. A failure is logged, and the process goes on.
  package static func notify(_ state: State, logger: Logger) {
    guard let name = getenv("NOTIFY_SOCKET").map({ String(cString: $0) }), !name.isEmpty else { return }
    guard let code = send(state.rawValue, to: name) else { return }
    logger.warning("cannot notify systemd at \(name): \(errnoText(code))")
  }

  /// Returns the error code of a failure.
  private static func send(_ message: String, to name: String) -> Int32? {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    // An abstract name starts with a zero byte, and its length is part of it.
    let path = name.hasPrefix("@") ? [0] + name.utf8.dropFirst() : Array(name.utf8)
    guard path.count < MemoryLayout.size(ofValue: address.sun_path) else { return ENAMETOOLONG }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path) }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
    let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return errno }
    defer { close(descriptor) }
    // A full queue delays the message, but cannot hold up the process for long.
    var timeout = timeval(tv_sec: 5, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    let sent = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        sendto(descriptor, message, message.utf8.count, 0, $0, length)
      }
    }
    return sent < 0 ? errno : nil
  }
}
