import CLinux
import Glibc

package enum DirectoryACL {
  /// An ACL admits this one user and leaves the directory to root. A directory that is not private to root, as
  /// Tern creates them, is left as its owner has set it up. Returns -1 with `errno` set on failure.
  package static func allowSearch(in directory: String, to user: UInt32) -> Int32 {
    var status = stat()
    guard stat(directory, &status) == 0 else { return -1 }
    guard status.st_uid == 0, status.st_mode & 0o067 == 0 else { return 0 }
    // The layout is that of linux/posix_acl_xattr.h. The tags are the owner, a user, the group, the mask and others.
    let entries: [(tag: UInt32, permissions: UInt32)] = [
      (0x01, 7), (0x02, 1), (0x04, 0), (0x10, 1), (0x20, 0),
    ]
    let version: UInt32 = 2
    let words = ([version] + entries.flatMap { [$0.tag | $0.permissions << 16, user] }).map(\.littleEndian)
    return setxattr(directory, "system.posix_acl_access", words, words.count * 4, 0)
  }
}
