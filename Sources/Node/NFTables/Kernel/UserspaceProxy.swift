internal import Glibc

/// How other processes of a node recognize a proxy that forwards in user space, and not with a table.
///
/// Such a proxy binds an abstract Unix socket (unix(7)). That needs no privilege, is seen in one network
/// namespace, and ends with the process. Whoever else takes the name can cause a warning, but not prevent one.
package enum UserspaceProxy {
  /// It is in force for as long as it exists.
  package final class Announcement: Sendable {
    private let descriptor: Int32

    /// Fails if the name is taken, or if the process has no descriptor left.
    package init?() {
      guard let descriptor = UserspaceProxy.openSocket() else { return nil }
      guard UserspaceProxy.withAddress({ bind(descriptor, $0, $1) }) == 0 else {
        close(descriptor)
        return nil
      }
      self.descriptor = descriptor
    }

    deinit { close(descriptor) }
  }

  private static let name = Array("\0tern-userspace-proxy".utf8)

  /// Whether this network namespace has an announcement. Nil if the process has no descriptor left to ask with.
  package static var isPresent: Bool? {
    guard let descriptor = openSocket() else { return nil }
    defer { close(descriptor) }
    // Connecting a datagram socket sends nothing, so the proxy has nothing to serve.
    return withAddress { connect(descriptor, $0, $1) == 0 || errno != ECONNREFUSED }
  }

  private static func openSocket() -> Int32? {
    let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    return descriptor < 0 ? nil : descriptor
  }

  private static func withAddress<Value>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Value) -> Value {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + name.count)
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, length) }
    }
  }
}
