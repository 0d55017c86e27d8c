internal import Glibc
internal import Synchronization

/// Bytes that are derived from files, and derived again only when one of those has changed.
final class FileCache: Sendable {
  private let paths: [String]
  /// Invariant: the stamps were taken before the files were read.
  private let last = Mutex<(stamps: [[Int]], bytes: [UInt8])?>(nil)

  init(paths: [String]) { self.paths = paths }

  /// `now` is in seconds since 1970.
  func bytes(at now: Int = time(nil), derive: () throws -> [UInt8]) rethrows -> [UInt8] {
    var isRecent = false
    let stamps: [[Int]] = paths.map { path in
      var status = stat()
      guard stat(path, &status) == 0 else { return [] }
      // File times are coarse, so a second write may leave the stamp as it is.
      if (now - 1...now + 1).contains(status.st_ctim.tv_sec) { isRecent = true }
      return [Int(truncatingIfNeeded: status.st_ino), status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
    }
    if let known = last.withLock({ $0 }), known.stamps == stamps { return known.bytes }
    let bytes = try derive()
    if !isRecent { last.withLock { $0 = (stamps, bytes) } }
    return bytes
  }
}
