import Glibc
import Host

/// A file that is written as `PATH.part`, and gets its name only when it is complete and durable. Only its
/// owner may read it, because a snapshot contains every Secret.
///
/// `@unchecked Sendable`: it may move between threads, but only one may use it at a time.
package final class PartialFile: @unchecked Sendable {
  package static let suffix = ".part"
  /// Syncing this often keeps unwritten pages from piling up ahead of the syncs of a log on the same disk.
  private static let syncBytes = 32 << 20

  package let partialPath: String
  package private(set) var size = 0
  private let path: String
  private var descriptor: Int32
  private var syncedSize = 0
  private var isCommitted = false

  /// Replaces a partial file that an interrupted process left, but not one that is being written.
  package init(path: String) throws(SnapshotFileError) {
    if let status = try? FileStatus(path), status.kind != .regular {
      throw .unwritable(path: path, cause: "it exists and is not a regular file")
    }
    let partialPath = path + Self.suffix
    // A file that is there already may belong to another user, be open in their process, or have a second name.
    if FileStatus.kind(of: partialPath, followingLink: false) != nil {
      let stale = try Self.openLocked(partialPath, flags: O_NOFOLLOW | O_NONBLOCK)
      defer { Glibc.close(stale) }
      guard unlink(partialPath) == 0 else { throw .unwritable(path: partialPath, cause: systemError) }
    }
    descriptor = try Self.openLocked(partialPath, flags: O_CREAT | O_EXCL)
    self.path = path
    self.partialPath = partialPath
    guard fchmod(descriptor, 0o600) == 0 else { throw failure }
  }

  private static func openLocked(_ path: String, flags: Int32) throws(SnapshotFileError) -> Int32 {
    let descriptor = open(path, O_WRONLY | O_CLOEXEC | flags, 0o600)
    guard descriptor >= 0 else { throw .unwritable(path: path, cause: systemError) }
    guard lock(descriptor, at: path) else {
      Glibc.close(descriptor)
      throw .unwritable(path: path, cause: "another process is writing it")
    }
    return descriptor
  }

  deinit { close() }

  /// Releases the file's lock, and removes the file unless it is committed.
  package func close() {
    guard descriptor >= 0 else { return }
    if !isCommitted { unlink(partialPath) }
    Glibc.close(descriptor)
    descriptor = -1
  }

  /// The previous holder of the lock may have committed the file since it was opened here.
  private static func lock(_ descriptor: Int32, at path: String) -> Bool {
    if flock(descriptor, LOCK_EX | LOCK_NB) != 0, errno == EWOULDBLOCK { return false }
    guard let opened = FileStatus(descriptor: descriptor), let named = try? FileStatus(path) else {
      return false
    }
    return opened.inode == named.inode
  }

  private var failure: SnapshotFileError { .unwritable(path: partialPath, cause: systemError) }

  package func append(_ bytes: ArraySlice<UInt8>) throws(SnapshotFileError) {
    var rest = bytes
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw failure }
      rest = rest.dropFirst(count)
    }
    size += bytes.count
    guard size - syncedSize >= Self.syncBytes else { return }
    guard fdatasync(descriptor) == 0 else { throw failure }
    syncedSize = size
  }

  /// Lets the finished file be verified by a reader that takes a shared lock. Other writers stay out.
  package func shareLock() { _ = flock(descriptor, LOCK_SH) }

  /// Atomically replaces whatever has the file's name.
  package func commit() throws(SnapshotFileError) {
    guard fsync(descriptor) == 0, rename(partialPath, path) == 0 else { throw failure }
    isCommitted = true
    let parent = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    let directory = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard directory >= 0 else { throw .unwritable(path: parent, cause: systemError) }
    defer { Glibc.close(directory) }
    // Some network file systems cannot sync a directory.
    guard fsync(directory) == 0 || errno == EINVAL else {
      throw .unwritable(path: parent, cause: systemError)
    }
  }
}
