internal import Glibc
package import Host

/// How readily the kernel kills this process, and the children that it starts later, when memory runs out.
package enum OOMScore {
  private static let path = "/proc/self/oom_score_adj"

  /// From -1000 for never to 1000. Lowering it needs `CAP_SYS_RESOURCE`.
  package static func adjust(to score: Int) throws(FileError) {
    let (text, descriptor) = (String(score), open(path, O_WRONLY | O_CLOEXEC))
    defer { if descriptor >= 0 { close(descriptor) } }
    guard descriptor >= 0, write(descriptor, text, text.utf8.count) >= 0 else {
      throw FileError(action: "write", path: path, errno: errno)
    }
  }
}
