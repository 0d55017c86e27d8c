import Glibc

/// What stat(2) reports about a file. swift-system has such a type, but `make masters` would compile it for this alone.
package struct FileStatus: Sendable {
  package enum Kind: Sendable {
    case regular, directory, symbolicLink, socket, pipe, blockDevice, other
  }

  private(set) var raw = stat()

  package init(_ path: String, followingLink: Bool = true) throws(FileError) {
    guard (followingLink ? stat(path, &raw) : lstat(path, &raw)) == 0 else {
      throw FileError(action: "stat", path: path, errno: errno)
    }
  }

  package init?(descriptor: Int32) {
    guard fstat(descriptor, &raw) == 0 else { return nil }
  }

  /// Returns nil if the file is missing or cannot be examined.
  package static func kind(of path: String, followingLink: Bool = true) -> Kind? {
    try? FileStatus(path, followingLink: followingLink).kind
  }

  package var kind: Kind {
    switch raw.st_mode & S_IFMT {
    case S_IFREG: .regular
    case S_IFDIR: .directory
    case S_IFLNK: .symbolicLink
    case S_IFSOCK: .socket
    case S_IFIFO: .pipe
    case S_IFBLK: .blockDevice
    default: .other
    }
  }

  package var device: UInt { raw.st_dev }
  package var inode: UInt { raw.st_ino }
  package var owner: UInt32 { raw.st_uid }
  package var group: UInt32 { raw.st_gid }
  package var permissions: UInt32 { raw.st_mode & 0o777 }
  /// In bytes.
  package var size: Int { raw.st_size }
  package var bytesOnDisk: Int { raw.st_blocks * 512 }
  /// Since 1970.
  package var modified: (seconds: Int, nanoseconds: Int) { (raw.st_mtim.tv_sec, raw.st_mtim.tv_nsec) }
}
