internal import Failpoints
internal import Primitives

#if canImport(Glibc)
  internal import Glibc
#endif

/// Why the log cannot do what it was asked.
package enum LogError: Error, Hashable, Sendable {
  /// A system call failed. From a write or a sync it is final: the log is poisoned, and every later call throws
  /// the same. `code` is the errno.
  case io(operation: String, path: String, code: Int32)
  /// No room for another segment. Nothing was lost and nothing is poisoned: what is buffered stays buffered,
  /// and `sync` may be tried again when there is room.
  case outOfSpace(path: String, bytes: Int)
  /// What was durable has changed or is missing. `offset` counts from the segment's start.
  case corrupted(segment: String, offset: Int, detail: String)
  /// The directory holds a log that this program cannot read.
  case incompatible(segment: String, detail: String)
  /// Another process has the log open.
  case inUse(path: String)
  /// One entry is larger than a segment; `limit` is what fits. Nothing was buffered.
  case entryTooLarge(bytes: Int, limit: Int)
  case invalidOptions(String)
  case closed
}

extension LogError {
  /// Fails as the system call after it would, where the failpoint is told to.
  @inline(__always)
  static func reach(_ point: Failpoint, _ operation: String, _ name: String) throws(LogError) {
    guard let code = Failpoints.failure(at: point) else { return }
    throw .io(operation: operation, path: name, code: code)
  }
}

extension LogError: CustomStringConvertible {
  package var description: String {
    switch self {
    case .io(let operation, let path, let code) where code == EMFILE || code == ENFILE:
      return """
        \(operation) of \(path) failed: \(errnoText(code)) (errno \(code)). This member must stop \
        because it cannot open its files. Raise the limit of open files (`ulimit -n`, LimitNOFILE or \
        fs.file-max), then restart the member: it recovers from what the WAL contains.
        """
    case .io(let operation, let path, let code):
      return
        """
        \(operation) of \(path) failed: \(errnoText(code)) (errno \(code)). This member must stop \
        because the state of its disk is unknown. Check the disk and the kernel log, then restart the \
        member: it recovers from what the WAL contains.
        """
    case .outOfSpace(let path, let bytes):
      return """
        no disk space in \(path) for another WAL segment of \(bytes) bytes. No data was lost; free some \
        space on that file system.
        """
    case .corrupted(let segment, let offset, let detail):
      return
        "the WAL is corrupt in segment \(segment) at offset \(offset): \(detail)"
    case .incompatible(let segment, let detail):
      return "cannot read WAL segment \(segment): \(detail). Use the version of Tern that wrote it."
    case .inUse(let path):
      return
        """
        the WAL in \(path) is in use by another process. Stop that process, or give this member its own \
        data directory.
        """
    case .entryTooLarge(let bytes, let limit):
      return
        """
        an entry of \(bytes) bytes exceeds the WAL segment's limit of \(limit). Increase the segment \
        size or send smaller requests.
        """
    case .invalidOptions(let detail):
      return "invalid WAL options: \(detail)."
    case .closed:
      return "the WAL is closed."
    }
  }
}
