internal import Glibc
internal import Primitives

/// A numeric setting of the kernel's network stack. Most belong to the network namespace.
package struct NetworkSysctl: Sendable {
  package struct Failure: Error, CustomStringConvertible {
    package let description: String
  }

  private let path: String

  /// `name` is a path below `/proc/sys/net`, such as `ipv4/ip_forward`.
  package init(_ name: String) { path = "/proc/sys/net/" + name }

  /// Nil if the kernel has no such setting.
  package var value: Int? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var buffer = [UInt8](repeating: 0, count: 32)
    let count = max(read(descriptor, &buffer, 32), 0)
    return Int(String(decoding: buffer[..<count].prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self))
  }

  /// A setting that has the value already is not written, so it may be read-only.
  package func set(to new: Int) throws(Failure) {
    guard value != new else { return }
    let text = Array(String(new).utf8)
    let descriptor = open(path, O_WRONLY | O_CLOEXEC)
    defer { if descriptor >= 0 { close(descriptor) } }
    guard descriptor >= 0, write(descriptor, text, text.count) == text.count else {
      let cause = errnoText(errno)
      throw Failure(description: "cannot set \(path) to \(new): \(cause)")
    }
  }
}
