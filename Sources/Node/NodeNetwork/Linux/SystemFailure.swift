internal import Glibc

/// The system call that has just failed.
struct SystemFailure: Error, CustomStringConvertible {
  let description: String

  init(_ action: @autoclosure () -> String) {
    let cause = String(cString: strerror(errno))
    description = "cannot \(action()): \(cause)"
  }
}
