internal import Synchronization

/// Segments that have no name any more, and are kept open so that their space can be freed piece by piece.
///
/// The last close of a removed file frees all of its blocks at once. On a file system that discards freed blocks,
/// that takes tens of milliseconds for each segment, and the log's syncs wait behind it in the device's queue.
/// RocksDB's `DeleteScheduler` truncates its files in steps for the same reason. The kernel frees whatever is left
/// when the process ends.
final class RemovedSegments: Sendable {
  private static let smallestPiece = 2 << 20
  /// A piece is at least this fraction of what waits, so that freeing keeps up with a fast log.
  private static let backlogShare = 128

  /// Oldest first, each with the bytes that it still has.
  private let files = Mutex<[(file: any LogFile, bytes: Int)]>([])
  /// Held while a piece is freed. Only its holder changes or removes the first file.
  private let freeing = Mutex(())

  var isEmpty: Bool { files.withLock { $0.isEmpty } }

  /// The file's name as a segment must be durably gone. Otherwise a crash could bring back a truncated segment.
  func add(_ file: any LogFile, bytes: Int) {
    files.withLock { $0.append((file, bytes)) }
  }

  func freePiece() {
    freeing.withLock { _ in
      let (first, backlog) = files.withLock { ($0.first, $0.reduce(0) { $0 + $1.bytes }) }
      guard let (file, bytes) = first else { return }
      let rest = bytes - max(Self.smallestPiece, backlog / Self.backlogShare)
      let isTruncated = rest > 0 && file.truncateRemoved(to: rest)
      files.withLock { if isTruncated { $0[0].bytes = rest } else { $0.removeFirst() } }
      // Closing takes time, which `add` must not wait for.
      withExtendedLifetime(file) {}
    }
  }

  func freeAll() {
    while !isEmpty { freePiece() }
  }
}
