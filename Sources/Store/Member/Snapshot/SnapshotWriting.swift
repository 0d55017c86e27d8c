internal import Failpoints
internal import Host
internal import Keyspace
package import Raft

#if canImport(Glibc)
  internal import Glibc
#endif

/// Verifies a snapshot's file and returns its log position, or throws if it is not intact. It walks LMDB
/// pages that came from a peer, so a corrupt one may crash the process that runs it.
package typealias SnapshotInspection = @Sendable (_ path: String) throws -> LogPosition

/// A snapshot's verification was abandoned, which says nothing about whether it is intact.
package struct SnapshotGivenUp: Error {
  package let reason: String

  package init(reason: String) {
    self.reason = reason
  }
}

/// An incoming snapshot's file. Used by one thread.
final class SnapshotWriting {
  enum Job: Sendable {
    case begin(path: String)
    case chunk([UInt8], done: @Sendable () -> Void)
    /// `begun` is called when all chunks are written and verification starts, which may take long. `done`
    /// gets an error if the snapshot is unusable or is not at `position`.
    case finish(
      position: LogPosition, begun: @Sendable () -> Void = {}, done: @Sendable ((any Error)?) -> Void)
  }

  private let inspect: SnapshotInspection
  private let sync: (Int32) -> Int32
  private var path = ""
  private var file: Int32 = -1
  /// The length of the file, counting only chunks that were written completely.
  private var length = 0
  /// The remaining jobs. Between calls it is empty unless the disk is full.
  private var jobs: [Job] = []

  /// Empties `folder`. `sync` is fsync(2).
  init(
    folder: String, inspect: @escaping SnapshotInspection, sync: @escaping (Int32) -> Int32 = fsync
  ) {
    self.inspect = inspect
    self.sync = sync
    Self.removeFiles(in: folder)
  }

  /// Leaves the `DowngradeMarker`, and any file that cannot be removed.
  private static func removeFiles(in folder: String) {
    for name in (try? Directories.names(in: folder)) ?? [] where name != DowngradeMarker.name {
      unlink(folder + "/" + name)
    }
  }

  /// If this throws because the disk is full, the next call retries the remaining jobs.
  func perform(_ more: [Job]) throws {
    let waitsForSpace = !jobs.isEmpty
    jobs += more
    let begin = jobs.lastIndex { if case .begin = $0 { true } else { false } }
    if let begin, waitsForSpace {
      abandon(jobs[..<begin])
      jobs.removeFirst(begin)
    }
    while let job = jobs.first {
      try perform(job)
      jobs.removeFirst()
    }
  }

  /// Drops the jobs that wait for disk space, because a newer snapshot has superseded theirs.
  private func abandon(_ jobs: ArraySlice<Job>) {
    for case .finish(_, _, let done) in jobs {
      done(SnapshotGivenUp(reason: "superseded by another snapshot while waiting for disk space"))
    }
  }

  private func perform(_ job: Job) throws {
    switch job {
    case .begin(let path): try begin(path)
    case .chunk(let bytes, let done):
      try write(bytes)
      done()
    case .finish(let position, let begun, let done):
      do {
        begun()
        try finish(at: position)
        Failpoints.reach(.snapshotInspected)
        done(nil)
      } catch {
        unlink(path)
        done(error)
      }
    }
  }

  private func begin(_ path: String) throws {
    if file >= 0 {
      close(file)
      unlink(self.path)
    }
    self.path = path
    length = 0
    file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw FileError(action: "create", path: path, errno: errno) }
    Failpoints.reach(.snapshotFileCreated)
  }

  private func write(_ bytes: [UInt8]) throws {
    try FileError.reach(.snapshotBeforeWrite, "write", path)
    var written = 0
    while written < bytes.count {
      let count = bytes.withUnsafeBytes {
        pwrite(file, $0.baseAddress.map { $0 + written }, bytes.count - written, off_t(length + written))
      }
      guard count > 0 else { throw FileError(action: "write", path: path, errno: errno) }
      written += count
    }
    length += written
    Failpoints.reach(.snapshotChunkWritten)
  }

  /// A failed sync is never retried, even if the disk was full: the kernel may have dropped the pages that it
  /// could not write, and a second sync would succeed without them. The sender sends another snapshot.
  private func finish(at position: LogPosition) throws {
    try FileError.reach(.snapshotBeforeSync, "sync", path)
    let isSynced = sync(file) == 0
    let code = errno
    close(file)
    file = -1
    guard isSynced else { throw FileError(action: "sync", path: path, errno: code) }
    Failpoints.reach(.snapshotSynced)
    let found = try inspect(path)
    // Applying the log from any index but the file's own would crash the keyspace.
    guard found == position else {
      throw StoreError.snapshot(
        "the snapshot is at index \(found.index), but was offered as index \(position.index)")
    }
  }
}
