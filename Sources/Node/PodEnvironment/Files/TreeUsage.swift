internal import Glibc

/// The space and the inodes that a file, or a directory with all its contents, takes of one file system.
package struct TreeUsage: Equatable, Sendable {
  private static let entriesPerReport = 4096

  /// Each hard link stands for its share of the file, so no set of inodes is needed.
  private var byteShares = 0.0
  private var inodeShares = 0.0

  package var bytes: Int { Int(exactly: byteShares.rounded()) ?? .max }
  package var inodes: Int { Int(inodeShares.rounded()) }

  /// Blocks, and reports the sum so far now and then. Nil if the path is missing. A pod may control what is below
  /// the path, but not the path.
  package init?(of path: String, progress: (TreeUsage) -> Void = { _ in }) {
    guard let top = stat(path: path) else { return nil }
    add(top)
    guard top.type == S_IFDIR else { return }
    let walk = TreeWalk(path, top)
    var count = 0
    while let status = walk.next() {
      add(status)
      count += 1
      if count.isMultiple(of: Self.entriesPerReport) { progress(self) }
    }
  }

  private mutating func add(_ status: stat) {
    let share = status.type == S_IFDIR ? 1 : 1 / Double(max(status.st_nlink, 1))
    byteShares += Double(status.st_blocks) * 512 * share
    inodeShares += share
  }
}

/// Visits a tree of any depth with a bounded number of descriptors. It follows no link, and stays on its file system.
///
/// Invariant: the first `openLevels` levels and the last one are open.
private final class TreeWalk {
  private enum Level {
    case open(OpaquePointer, inode: ino_t)
    case closed(position: Int, inode: ino_t)
  }

  private static let openLevels = 32

  private let device: dev_t
  private var levels: [Level] = []

  init(_ path: String, _ status: stat) {
    device = status.st_dev
    // A pod decides how many entries there are, so they are read one by one.
    if let stream = opendir(path) { levels = [.open(stream, inode: status.st_ino)] }
  }

  deinit { for case .open(let stream, _) in levels { closedir(stream) } }

  func next() -> stat? {
    while case .open(let stream, let inode)? = levels.last {
      guard let entry = readdir(stream) else {
        leave(stream)
        continue
      }
      let name = UnsafeRawPointer(entry.pointer(to: \.d_name)!).assumingMemoryBound(to: CChar.self)
      var status = stat()
      guard strcmp(name, ".") != 0, strcmp(name, "..") != 0,
        fstatat(dirfd(stream), name, &status, AT_SYMLINK_NOFOLLOW) == 0
      else { continue }
      guard status.type == S_IFDIR else { return status }
      guard let child = open(name, in: stream, expecting: status.st_ino) else { continue }
      if levels.count > Self.openLevels {
        levels[levels.count - 1] = .closed(position: telldir(stream), inode: inode)
        closedir(stream)
      }
      levels.append(.open(child, inode: status.st_ino))
      return status
    }
    return nil
  }

  private func leave(_ stream: OpaquePointer) {
    defer { closedir(stream) }
    levels.removeLast()
    guard case .closed(let position, let inode)? = levels.last else { return }
    // If the directory has been moved meanwhile, the way back through the closed levels is lost.
    guard let parent = open("..", in: stream, expecting: inode) else {
      return levels.removeLast(levels.count - Self.openLevels)
    }
    seekdir(parent, position)
    levels[levels.count - 1] = .open(parent, inode: inode)
  }

  private func open(_ name: OpenFile.Name, in stream: OpaquePointer, expecting inode: ino_t) -> OpaquePointer?
  {
    let descriptor = openat(dirfd(stream), name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_dev == device, status.st_ino == inode,
      let opened = fdopendir(descriptor)
    else {
      close(descriptor)
      return nil
    }
    return opened
  }
}
