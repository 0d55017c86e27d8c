internal import Glibc
internal import Primitives

/// The system call that has just failed.
package struct SystemFailure: Error, CustomStringConvertible {
  package let description: String
  /// Whether the process lacks a capability, such as CAP_NET_RAW.
  package let isDenied: Bool

  package init(_ action: @autoclosure () -> String) {
    let code = errno
    isDenied = code == EPERM || code == EACCES
    description = "cannot \(action()): \(errnoText(code))"
  }
}
