import Glibc
import Primitives

/// An operation on a file failed. The description names the operation, the file and the cause.
package struct FileError: Error, Hashable, CustomStringConvertible {
  /// A verb, for example `read` or `sync directory`.
  package var action: String
  package var path: String
  /// For example `Permission denied`.
  package var cause: String
  /// The value of `errno`, or 0 if no system call failed.
  package var code: Int32

  package var description: String { "cannot \(action) \(path): \(cause)" }

  /// Whether the file system is full or a quota is exceeded.
  package var isOutOfSpace: Bool { code == ENOSPC || code == EDQUOT }

  init(_ action: String, _ path: String, code: Int32 = 0, cause: String? = nil) {
    self.action = action
    self.path = path
    self.code = code
    self.cause = cause ?? errnoText(code)
  }

  /// Describes one failed system call. The cause includes the error's number, which helps to diagnose a disk.
  package init(action: String, path: String, errno code: Int32) {
    self.init(action, path, code: code, cause: "\(errnoText(code)) (errno \(code))")
  }
}
