#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// A directory in memory through which an environment is opened, so that its lock file is not on the disk.
///
/// Each read transaction writes to the lock file through a map. On a disk that write waits while the file system is
/// frozen, and may wait for a slow journal. LMDB has no option for the file's place, so this directory holds it,
/// beside a link to the real data file. Both stay open, so the directory can be removed at once.
struct LockDirectory {
  let path: String

  /// Returns nil if there is no such file system, or it has no room.
  init?(for directory: String, readers: Int) {
    guard let resolved = realpath(directory, nil) else { return nil }
    defer { free(resolved) }
    var template = Array("/dev/shm/tern-lock-XXXXXX".utf8CString)
    let made = template.withUnsafeMutableBufferPointer {
      $0.baseAddress.flatMap { mkdtemp($0) }.map { String(cString: $0) }
    }
    guard let made else { return nil }
    path = made
    let lock = open(path + "/lock.mdb", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    defer { if lock >= 0 { close(lock) } }
    // A write through a map raises SIGBUS if there is no room. A reader takes a cache line, and the header two.
    guard lock >= 0, posix_fallocate(lock, 0, off_t(64 * (readers + 2))) == 0,
      symlink(String(cString: resolved) + "/data.mdb", path + "/data.mdb") == 0
    else {
      remove()
      return nil
    }
    // Without this empty file, a directory that has lost its data file would look like a disk that is not mounted.
    let marker = open(directory + "/lock.mdb", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    if marker >= 0 { close(marker) }
  }

  func remove() {
    for name in ["data.mdb", "lock.mdb"] { unlink(path + "/" + name) }
    rmdir(path)
  }
}
