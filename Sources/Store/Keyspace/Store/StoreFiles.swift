internal import Host
internal import LMDB

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// The files of a store, and what the operating system is asked about them.
package enum StoreFiles {
  static func data(_ directory: String) -> String { directory + "/data.mdb" }
  static func lock(_ directory: String) -> String { directory + "/lock.mdb" }

  static func size(of path: String) -> Int? { try? FileStatus(path).size }

  /// A file that cannot be looked at is not missing.
  static func isMissing(_ path: String) -> Bool {
    access(path, F_OK) != 0 && errno == ENOENT
  }

  /// Makes the file at least `size` bytes long. LMDB counts pages at its end that one transaction took and let go of
  /// again, and never writes them; and a page beyond the end would be a SIGBUS for whoever reads it. What is really
  /// missing reads as zeros then, which LMDB and the sums find out.
  static func extend(_ path: String, to size: Int) throws(LMDBError) {
    guard let present = self.size(of: path), present < size else { return }
    guard truncate(path, off_t(size)) == 0 else {
      throw LMDBError(code: errno, operation: "resizing \(path) to \(size) bytes")
    }
  }

  /// Reads all of it once. LMDB maps its file: what the disk refuses to give would end the process by a SIGBUS, as
  /// damage may do.
  static func readAll(_ path: String) throws(LMDBError) {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw LMDBError(code: errno, operation: "opening \(path)") }
    defer { close(descriptor) }
    let length = 1 << 20
    let piece = UnsafeMutableRawPointer.allocate(byteCount: length, alignment: 4096)
    defer { piece.deallocate() }
    var offset = 0
    while true {
      let count = pread(descriptor, piece, length, off_t(offset))
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw LMDBError(code: errno, operation: "reading \(path)") }
      if count == 0 { return }
      offset += count
    }
  }

  /// Brings `count` bytes from `offset` into the page cache. Returns false at the end of the file, or on an error.
  static func cache(_ path: String, from offset: Int, count: Int) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    if readAndDiscard(descriptor, from: offset, count: count) { return true }
    // The kernel cuts a request short at the device's limit, which is commonly at least this.
    let piece = 128 << 10
    for start in stride(from: offset, to: offset + count, by: piece) {
      posix_fadvise(descriptor, off_t(start), off_t(piece), POSIX_FADV_WILLNEED)
    }
    // The advice does not wait for the disk, and this does.
    var byte: UInt8 = 0
    return pread(descriptor, &byte, 1, off_t(offset + count - 1)) == 1
  }

  /// Reads without copying, and returns whether all `count` bytes were read. A sequential read lets the kernel
  /// cache large folios, which takes much less CPU time than the single pages of `POSIX_FADV_WILLNEED`.
  private static func readAndDiscard(_ descriptor: Int32, from offset: Int, count: Int) -> Bool {
    let sink = open("/dev/null", O_WRONLY | O_CLOEXEC)
    guard sink >= 0 else { return false }
    defer { close(sink) }
    posix_fadvise(descriptor, 0, 0, POSIX_FADV_SEQUENTIAL)
    var position = off_t(offset)
    return sendfile(sink, descriptor, &position, count) == count
  }

  static func isFull(_ directory: String, below minimumFree: Int) -> Bool {
    Directories.freeBytes(in: directory) ?? .max < minimumFree
  }

  static var physicalMemory: Int {
    max(Int(sysconf(Int32(_SC_PHYS_PAGES))), 0) * max(Int(sysconf(Int32(_SC_PAGESIZE))), 0)
  }

  /// Makes `path` and the directories above it where they are missing, durably.
  static func makeDirectory(_ path: String) throws(StoreError) {
    if mkdir(path, 0o700) == 0 {
      return try storing { () throws(LMDBError) in try sync(directory: path + "/..") }
    }
    if errno == EEXIST { return }
    guard errno == ENOENT, let slash = path.lastIndex(of: "/"), slash != path.startIndex else {
      throw .storage(LMDBError(code: errno, operation: "creating directory \(path)"))
    }
    try makeDirectory(String(path[..<slash]))
    try makeDirectory(path)
  }

  /// The descriptor of a new file to write to; negative, with errno set, when there is one already.
  static func create(_ path: String) -> Int32 {
    open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
  }

  /// Replaces the lock file by a new one, and returns whether it did. Its blocks are allocated here because LMDB
  /// writes it through a map, which raises SIGBUS if there is no room, as under a quota that `isFull` cannot see.
  static func replaceLock(in directory: String) -> Bool {
    unlink(lock(directory))
    let descriptor = create(lock(directory))
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return posix_fallocate(descriptor, 0, 64 << 10) == 0
  }

  /// Makes the names in `directory` durable.
  static func sync(directory: String) throws(LMDBError) {
    try sync(path: directory, flags: O_RDONLY | O_DIRECTORY)
  }

  static func sync(file: String) throws(LMDBError) {
    try sync(path: file, flags: O_RDWR)
  }

  private static func sync(path: String, flags: Int32) throws(LMDBError) {
    let descriptor = open(path, flags | O_CLOEXEC)
    guard descriptor >= 0 else { throw LMDBError(code: errno, operation: "opening \(path)") }
    defer { close(descriptor) }
    guard fsync(descriptor) == 0 else { throw LMDBError(code: errno, operation: "syncing \(path)") }
  }
}
