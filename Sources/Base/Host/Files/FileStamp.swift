import Glibc

/// Tells that a file has changed or was replaced, without reading it. Take it before reading the file.
///
/// It has the time of the inode's last change, which `cp -p` and `tar` cannot set back.
package struct FileStamp: Sendable, Equatable {
  private let device: UInt
  private let inode: UInt
  /// In bytes.
  package let size: Int
  private let seconds: Int
  private let nanoseconds: Int

  /// Follows links. Fails for anything but a regular file.
  package init?(path: String) {
    guard let status = try? FileStatus(path) else { return nil }
    self.init(status: status)
  }

  /// Fails for anything but a regular file.
  package init?(status: FileStatus) {
    guard status.kind == .regular else { return nil }
    (device, inode, size) = (status.device, status.inode, status.size)
    (seconds, nanoseconds) = (status.raw.st_ctim.tv_sec, status.raw.st_ctim.tv_nsec)
  }

  /// Nodes have this on disk, so its format must stay. It lacks the device, whose number a reboot can change.
  package var storedText: String { "\(inode)-\(size)-\(seconds).\(nanoseconds)" }

  /// Whether another write may leave the stamp as it is, because file times are coarse. `now` is in seconds since 1970.
  package func isRecent(at now: Int) -> Bool { (now - 1...now + 1).contains(seconds) }
}
