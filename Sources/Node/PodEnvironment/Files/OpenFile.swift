internal import Glibc
internal import Primitives

extension PodEnvironmentError {
  /// For a system call that has just failed.
  static func system(_ action: String, _ path: @autoclosure () -> String, code: Int32 = errno) -> Self {
    var error = Self("cannot \(action) \(path()): \(errnoText(code))")
    error.code = code
    return error
  }
}

extension stat {
  var type: mode_t { st_mode & S_IFMT }
  var permissions: mode_t { st_mode & 0o7777 }

  /// Follows symbolic links, so the path must not be under a pod's control.
  init?(path: String) {
    self.init()
    guard fstatat(AT_FDCWD, path, &self, 0) == 0 else { return nil }
  }
}

/// A file descriptor. Pods change their volumes while the kubelet works on them, so all work goes from an open
/// directory to one of its entries, and never follows a symbolic link.
///
/// Names are C strings, because a pod's file names need not be UTF-8.
final class OpenFile {
  typealias Name = UnsafePointer<CChar>

  /// `O_PATH`, which Glibc's module leaves out: the file is only pinned, so a FIFO or a device is not opened.
  static let pinOnly: Int32 = 0o10_000_000

  let descriptor: Int32
  /// For messages only.
  let path: String

  private init(_ descriptor: Int32, path: String) {
    self.descriptor = descriptor
    self.path = path
  }

  /// Follows symbolic links, so the path must not be under a pod's control.
  convenience init(path: String, flags: Int32 = O_RDONLY | O_DIRECTORY) throws(PodEnvironmentError) {
    let descriptor = Glibc.open(path, flags | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw .system("open", path) }
    self.init(descriptor, path: path)
  }

  deinit { close(descriptor) }

  /// A path that leads to this very file, whatever has been renamed since it was opened.
  var pinnedPath: String { "/proc/self/fd/\(descriptor)" }

  func status() throws(PodEnvironmentError) -> stat {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw .system("examine", path) }
    return status
  }

  /// Sets the mode whatever the umask is. An ID that is nil stays.
  func set(mode: mode_t, user: uid_t? = nil, group: gid_t? = nil) throws(PodEnvironmentError) {
    if user != nil || group != nil, fchown(descriptor, user ?? .max, group ?? .max) != 0 {
      throw .system("change the owner of", path)
    }
    guard fchmod(descriptor, mode) == 0 else { throw .system("change the mode of", path) }
  }

  // MARK: Contents

  /// Reads at most `count` bytes from the offset on.
  func read(upTo count: Int, from offset: Int = 0) throws(PodEnvironmentError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: max(0, min(count, try status().st_size - offset)))
    var filled = 0
    while filled < bytes.count {
      let count = bytes.withUnsafeMutableBytes {
        pread(descriptor, $0.baseAddress?.advanced(by: filled), $0.count - filled, offset + filled)
      }
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw .system("read", path) }
      if count == 0 { break }
      filled += count
    }
    bytes.removeLast(bytes.count - filled)
    return bytes
  }

  func write(_ bytes: [UInt8]) throws(PodEnvironmentError) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw .system("write", path) }
      rest = rest.dropFirst(count)
    }
  }

  // MARK: Entries of a directory

  func path(of name: Name) -> String { "\(path)/\(String(cString: name))" }

  func open(_ name: Name, flags: Int32 = O_RDONLY | O_DIRECTORY) throws(PodEnvironmentError) -> OpenFile {
    let child = openat(descriptor, name, flags | O_NOFOLLOW | O_CLOEXEC, 0o600)
    guard child >= 0 else { throw .system("open", path(of: name)) }
    return OpenFile(child, path: path(of: name))
  }

  func status(of name: Name) -> stat? {
    var status = stat()
    return fstatat(descriptor, name, &status, AT_SYMLINK_NOFOLLOW) == 0 ? status : nil
  }

  /// Nil if the entry is not a symbolic link. The empty name stands for a pinned link itself.
  func linkTarget(of name: Name) -> String? {
    var buffer = [CChar](repeating: 0, count: 4096)
    let count = readlinkat(descriptor, name, &buffer, buffer.count)
    return count < 0
      ? nil : String(decoding: buffer[..<count].map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
  }

  /// Opens a subdirectory. If it is missing, it is created with this mode and group.
  @discardableResult
  func makeDirectory(_ name: Name, mode: mode_t, group: gid_t? = nil) throws(PodEnvironmentError) -> OpenFile
  {
    let isNew = mkdirat(descriptor, name, 0o700) == 0
    guard isNew || errno == EEXIST else { throw .system("create", path(of: name)) }
    let directory = try open(name)
    if isNew { try directory.set(mode: mode, group: group) }
    return directory
  }

  /// Reads the entries as it goes, since there may be millions.
  func forEachEntry(_ body: (Name) throws(PodEnvironmentError) -> Void) throws(PodEnvironmentError) {
    let copy = openat(descriptor, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard copy >= 0 else { throw .system("list", path) }
    guard let stream = fdopendir(copy) else {
      defer { close(copy) }
      throw .system("list", path)
    }
    defer { closedir(stream) }
    while true {
      errno = 0
      guard let entry = readdir(stream) else { break }
      let name = UnsafeRawPointer(entry.pointer(to: \.d_name)!).assumingMemoryBound(to: CChar.self)
      if strcmp(name, ".") != 0, strcmp(name, "..") != 0 { try body(name) }
    }
    guard errno == 0 else { throw .system("list", path) }
  }

  /// For directories that only the kubelet writes.
  func names() throws(PodEnvironmentError) -> [String] {
    var names: [String] = []
    try forEachEntry { names.append(String(cString: $0)) }
    return names.sorted()
  }

  /// Opens a directory of the node, and creates it and its parents if they are missing.
  @discardableResult
  static func makeDirectories(_ path: String, mode: mode_t) throws(PodEnvironmentError) -> OpenFile {
    if let directory = try? OpenFile(path: path) { return directory }
    var parent = path.isAbsolutePath ? "" : "."
    for name in path.pathComponents {
      parent += "/" + name
      if mkdir(parent, mode) == 0 {
        chmod(parent, mode)
      } else if errno != EEXIST {
        throw .system("create", parent)
      }
    }
    return try OpenFile(path: path)
  }
}
