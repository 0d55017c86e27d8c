import Glibc
import Primitives

/// An exclusive lock on a directory, held until this object is released or the process exits. Two processes
/// that wrote to one WAL would corrupt it.
///
/// It is an flock on `tern.pid`, which the kernel releases however the process ends. So a stale file never
/// blocks a start, and a locked file proves that the process whose ID it contains is alive.
package final class DirectoryLock: Sendable {
  private let descriptor: Int32

  /// Creates the directory if it is missing. Fails with `.busy` if another process holds the lock.
  package init(_ directory: String) throws(CommandFailure) {
    try Directories.create(directory)
    let path = Self.file(in: directory)
    let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else {
      throw CommandFailure(
        "cannot open \(path): \(errnoText(errno)). "
          + "Choose a writable directory in cluster.conf or with --data-dir.")
    }
    guard Self.acquire(descriptor) else {
      let holder = Self.readProcess(descriptor)
      close(descriptor)
      let who = holder.map { "process \($0)" } ?? "another process"
      throw CommandFailure(
        "\(directory) is in use by \(who). "
          + "Stop that process (with \(ProgramName.quoting("down")) or kill), or choose another directory with --data-dir.",
        status: .busy)
    }
    ftruncate(descriptor, 0)
    let text = "\(getpid())\n"
    _ = pwrite(descriptor, text, text.utf8.count, 0)
    self.descriptor = descriptor
  }

  deinit {
    ftruncate(descriptor, 0)
    close(descriptor)
  }

  /// The living process that holds the directory; nil when none does. It can be polled while a server starts.
  package static func holder(of directory: String) -> Int32? {
    let descriptor = open(file(in: directory), O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    guard readProcess(descriptor) != nil, flock(descriptor, LOCK_SH | LOCK_NB) != 0 else { return nil }
    return readProcess(descriptor)
  }

  /// Throws if the lock file exists but cannot be read, in which case `holder` cannot see a holder.
  package static func checkReadable(_ directory: String) throws(CommandFailure) {
    let path = file(in: directory)
    guard access(path, R_OK) != 0, errno != ENOENT else { return }
    throw CommandFailure(
      "\(FileError("read", path, code: errno)). Run the command as the user who owns the data directory.")
  }

  /// `holder` takes a free lock for a moment, shared, and that must not count as use of the directory. So this
  /// fails at once against an exclusive lock, but waits for shared ones, for about five seconds at most.
  private static func acquire(_ descriptor: Int32) -> Bool {
    for _ in 0..<5000 {
      if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { return true }
      guard errno == EWOULDBLOCK, flock(descriptor, LOCK_SH | LOCK_NB) == 0 else { return false }
      flock(descriptor, LOCK_UN)
      usleep(1000)
    }
    return false
  }

  private static func file(in directory: String) -> String { directory + "/tern.pid" }

  private static func readProcess(_ descriptor: Int32) -> Int32? {
    var bytes = [UInt8](repeating: 0, count: 16)
    let count = pread(descriptor, &bytes, bytes.count, 0)
    guard count > 0 else { return nil }
    let digits = bytes[..<count].prefix { (48...57).contains($0) }
    return Int32(String(decoding: digits, as: UTF8.self))
  }
}
