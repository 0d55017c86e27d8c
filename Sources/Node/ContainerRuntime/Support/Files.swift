internal import CLinux
internal import Glibc
internal import Host
internal import Kubelet
internal import NIOPosix
internal import Primitives

/// Blocking work on files that the kubelet or the kernel owns. Call these within `Files.work`.
enum Files {
  struct Entry {
    var path: String
    var name: String
    var isDirectory: Bool
  }

  private static let thread: NIOThreadPool = {
    let pool = NIOThreadPool(numberOfThreads: 1)
    pool.start()
    return pool
  }()

  /// Runs `body` on a thread that may block. There is only one, so no two bodies overlap.
  static func work<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    try await withCheckedThrowingContinuation { continuation in
      thread.submit { _ in continuation.resume(with: Result(catching: body)) }
    }
  }

  /// Like `work`, without waiting. Work that is given later runs after it.
  static func enqueue(_ body: @escaping @Sendable () -> Void) { thread.submit { _ in body() } }

  static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// The content without the newline at its end, or nil if it cannot be read.
  static func text(_ path: String) -> String? {
    guard let bytes = try? SmallFile.read(path, limit: 1 << 20) else { return nil }
    return String(decoding: bytes.last == 10 ? bytes.dropLast() : bytes[...], as: UTF8.self)
  }

  static func number(_ path: String) -> Int? { text(path).flatMap { Int($0) } }

  /// Reads lines that begin with a name and a number, as in `memory.stat`.
  static func table(_ path: String) -> [String: Int] {
    var table: [String: Int] = [:]
    for line in (text(path) ?? "").utf8.split(separator: 10) {
      let words = line.split(separator: 32, maxSplits: 2)
      guard words.count >= 2 else { continue }
      table[String(Substring(words[0]))] = Int(Substring(words[1]))
    }
    return table
  }

  /// Writes to a file that exists, such as one of a cgroup.
  static func write(_ text: String, to path: String) throws(RuntimeFailure) {
    let descriptor = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC)
    guard descriptor >= 0 else { throw failure("open", path) }
    defer { close(descriptor) }
    guard Glibc.write(descriptor, text, text.utf8.count) >= 0 else { throw failure("write \(text) to", path) }
  }

  /// The last `count` bytes of a file, and whether they are all of it.
  static func tail(_ path: String, count: Int) -> (bytes: [UInt8], isWhole: Bool) {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return ([], true) }
    defer { close(descriptor) }
    let start = max(0, lseek(descriptor, 0, SEEK_END) - count)
    var bytes = [UInt8](repeating: 0, count: count)
    let length = pread(descriptor, &bytes, count, start)
    return (Array(bytes.prefix(max(length, 0))), start == 0)
  }

  static func createDirectories(_ path: String) throws(RuntimeFailure) {
    do {
      try Directories.create(path, mode: 0o755)
    } catch {
      throw failure("create", error.path, code: error.code)
    }
  }

  /// Sorted by name. A symbolic link is never a directory. A missing directory has no entries.
  static func entries(of directory: String) throws(RuntimeFailure) -> [Entry] {
    do {
      return try Directories.entries(in: directory).sorted { $0.name < $1.name }.map {
        Entry(path: "\(directory)/\($0.name)", name: $0.name, isDirectory: $0.isDirectory)
      }
    } catch {
      throw failure("list", directory, code: error.code)
    }
  }

  /// For what is only measured or tidied, where a directory that cannot be read may count as empty.
  static func readableEntries(of directory: String) -> [Entry] { (try? entries(of: directory)) ?? [] }

  static func status(_ path: String) -> FileStatus? { try? FileStatus(path, followingLink: false) }

  static func device(_ path: String) -> UInt? { try? FileStatus(path).device }

  static func removeDirectory(_ path: String) throws(RuntimeFailure) {
    guard rmdir(path) == 0 || errno == ENOENT else { throw failure("remove", path) }
  }

  /// The file system that has the path or, if that is missing, its nearest parent.
  static func fileSystem(_ path: String) -> ResourceUsage.FileSystem? {
    var status = statvfs()
    guard statvfs(path, &status) == 0 else {
      guard errno == ENOENT, let slash = path.lastIndex(of: "/"), path != "/" else { return nil }
      return fileSystem(slash == path.startIndex ? "/" : String(path[..<slash]))
    }
    func bytes(_ blocks: UInt) -> Int { Int(clamping: UInt128(blocks) * UInt128(status.f_frsize)) }
    return ResourceUsage.FileSystem(
      capacityBytes: bytes(status.f_blocks), availableBytes: bytes(status.f_bavail),
      usedBytes: bytes(status.f_blocks) - bytes(status.f_bfree), inodes: Int(clamping: status.f_files),
      inodesFree: Int(clamping: status.f_ffree))
  }

  /// Whether the text stays one name when it is put into a path.
  static func isPathComponent(_ name: String) -> Bool {
    name != "." && name != ".." && !name.utf8.contains { $0 == 0 || $0 == UInt8(ascii: "/") }
  }

  static func failure(_ verb: String, _ path: String, code: Int32 = errno) -> RuntimeFailure {
    RuntimeFailure("cannot \(verb) \(path): \(errnoText(code))")
  }
}
