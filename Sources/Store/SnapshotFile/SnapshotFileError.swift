import Glibc
import Primitives

package enum SnapshotFileError: Error, Equatable, CustomStringConvertible {
  case unreadable(path: String, cause: String)
  case unwritable(path: String, cause: String)
  case invalid(path: String, reason: String)

  package var isOutOfSpace: Bool {
    guard case .unwritable(_, let cause) = self else { return false }
    return cause == errnoText(ENOSPC) || cause == errnoText(EDQUOT)
  }

  package var description: String {
    switch self {
    case .unreadable(let path, let cause): "cannot read \(path): \(cause)"
    case .unwritable(let path, let cause): "cannot write \(path): \(cause)"
    case .invalid(let path, let reason): "\(path) is not a valid snapshot: \(reason)"
    }
  }
}

/// The cause of the last failed system call.
var systemError: String { errnoText(errno) }
