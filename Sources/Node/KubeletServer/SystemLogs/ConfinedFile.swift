internal import Glibc

/// An open regular file or directory below a root. All methods block.
///
/// Pods that mount the node's logs can create links there, and upstream follows those to any file of the node. Here
/// the kernel follows none. Each name is opened relative to its open parent, and a link is replaced by its target if
/// that stays below the root. So `containers/a.log -> /var/log/pods/a/0.log` opens, and `x -> /etc` does not.
final class ConfinedFile: Sendable {
  struct Entry {
    let name: String
    let isDirectory: Bool
  }

  /// Links and names, each of which holds a descriptor while the path is resolved.
  private static let maxSteps = 128

  let isDirectory: Bool
  /// When it was opened.
  let size: Int
  private let descriptor: Int32

  /// Nil if the path is missing, leads outside, or names something else, such as a device or a pipe.
  static func open(_ path: String, below root: String) -> ConfinedFile? {
    guard !path.utf8.contains(0), let top = ConfinedFile(root, in: AT_FDCWD, flags: O_DIRECTORY) else {
      return nil
    }
    var (opened, pending) = ([top], names(in: path)[...])
    for _ in 0..<maxSteps {
      guard let parent = opened.last else { return nil }
      guard let name = pending.popFirst() else { return parent }
      var status = stat()
      guard parent.isDirectory else { return nil }
      if name == ".." {
        opened.removeLast()
        continue
      }
      guard fstatat(parent.descriptor, name, &status, AT_SYMLINK_NOFOLLOW) == 0 else { return nil }
      switch status.st_mode & S_IFMT {
      case S_IFREG, S_IFDIR:
        guard let file = ConfinedFile(name, in: parent.descriptor, flags: O_NOFOLLOW) else { return nil }
        opened.append(file)
      case S_IFLNK:
        guard let target = parent.target(ofLink: name) else { return nil }
        var steps = names(in: target)[...]
        if target.utf8.first == UInt8(ascii: "/") {
          guard steps.starts(with: names(in: root)) else { return nil }
          (opened, steps) = ([top], steps.dropFirst(names(in: root).count))
        }
        pending = steps + pending
      default: return nil
      }
    }
    return nil
  }

  private init?(_ name: String, in parent: Int32, flags: Int32) {
    // The name may have become a pipe since it was looked at.
    let file = openat(parent, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY | flags)
    guard file >= 0 else { return nil }
    var status = stat()
    guard fstat(file, &status) == 0, [S_IFREG, S_IFDIR].contains(status.st_mode & S_IFMT) else {
      close(file)
      return nil
    }
    (descriptor, size, isDirectory) = (file, Int(status.st_size), status.st_mode & S_IFMT == S_IFDIR)
  }

  deinit { close(descriptor) }

  /// Nil if the file has become shorter, or cannot be read.
  func read(_ range: Range<Int>) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: range.count)
    let count = pread(descriptor, &bytes, range.count, range.lowerBound)
    return count > 0 ? Array(bytes[..<count]) : nil
  }

  /// Sorted by name. Call it once.
  func entries(limit: Int) -> [Entry] {
    let copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
    guard let stream = fdopendir(copy) else {
      if copy >= 0 { close(copy) }
      return []
    }
    defer { closedir(stream) }
    var entries: [Entry] = []
    while entries.count < limit, let entry = readdir(stream) {
      let start = UnsafeRawPointer(entry) + (MemoryLayout<dirent>.offset(of: \.d_name) ?? 0)
      let name = String(cString: start.assumingMemoryBound(to: CChar.self))
      guard name != ".", name != ".." else { continue }
      entries.append(Entry(name: name, isDirectory: Int(entry.pointee.d_type) == DT_DIR))
    }
    return entries.sorted { $0.name < $1.name }
  }

  private func target(ofLink name: String) -> String? {
    var bytes = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count = readlinkat(descriptor, name, &bytes, Int(PATH_MAX))
    return count > 0
      ? String(decoding: bytes[..<count].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self) : nil
  }

  /// By bytes, because a slash before a combining mark is no slash as a Character.
  private static func names(in path: String) -> [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }.filter {
      $0 != "."
    }
  }
}
