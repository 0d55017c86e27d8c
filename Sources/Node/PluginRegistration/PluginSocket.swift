internal import Glibc

/// A socket in the registry. One that is made again under the same name is another.
struct PluginSocket: Hashable, Sendable {
  private static let maxDepth = 4
  private static let maxEntries = 4096

  let path: String
  private let inode: UInt
  /// File systems reuse inodes at once.
  private let creation: [Int]

  /// Names that start with a dot are skipped, so that a plugin can prepare a socket and then rename it.
  static func all(in directory: String) -> Set<PluginSocket> {
    var sockets: Set<PluginSocket> = []
    var pending = [(path: directory, depth: 0)]
    var room = maxEntries
    while let (parent, depth) = pending.popLast() {
      guard let stream = opendir(parent) else { continue }
      defer { closedir(stream) }
      while room > 0, let entry = readdir(stream) {
        room -= 1
        let bytes = UnsafeRawPointer(entry.pointer(to: \.d_name)!).assumingMemoryBound(to: CChar.self)
        let name = String(cString: bytes)
        let path = "\(parent)/\(name)"
        var status = stat()
        guard !name.hasPrefix("."), stat(path, &status) == 0 else { continue }
        if status.st_mode & S_IFMT == S_IFSOCK {
          let creation = [status.st_mtim.tv_sec, status.st_mtim.tv_nsec]
          sockets.insert(PluginSocket(path: path, inode: status.st_ino, creation: creation))
        } else if status.st_mode & S_IFMT == S_IFDIR, depth < maxDepth {
          pending.append((path, depth + 1))
        }
      }
    }
    return sockets
  }
}
