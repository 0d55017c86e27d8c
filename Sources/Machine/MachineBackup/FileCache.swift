internal import Glibc
internal import Host
internal import Synchronization

/// Bytes that are derived from files, and derived again only when one of those has changed.
final class FileCache: Sendable {
  private let paths: [String]
  /// Invariant: the stamps were taken before the files were read.
  private let last = Mutex<(stamps: [FileStamp?], bytes: [UInt8])?>(nil)

  init(paths: [String]) { self.paths = paths }

  /// `now` is in seconds since 1970.
  func bytes(at now: Int = time(nil), derive: () throws -> [UInt8]) rethrows -> [UInt8] {
    let stamps = paths.map(FileStamp.init(path:))
    if let known = last.withLock({ $0 }), known.stamps == stamps { return known.bytes }
    let bytes = try derive()
    let isRecent = stamps.contains { $0?.isRecent(at: now) == true }
    if !isRecent { last.withLock { $0 = (stamps, bytes) } }
    return bytes
  }
}
