internal import CLinux
internal import Glibc
internal import Kubelet

/// The disk space of files that are deleted but still open, which no walk of a directory finds. Upstream counts it
/// only with project quotas (KEP-1029). Without it, eviction would take other pods and free nothing.
struct DeletedFiles {
  private struct FileID: Hashable {
    var device: dev_t
    var inode: ino_t
  }

  private static let suffix = Array(" (deleted)".utf8)

  private(set) var onNodeDisk = ResourceUsage.Disk()
  private(set) var onImageDisk = ResourceUsage.Disk()

  /// Blocks. Files on other devices, such as those in memory, are left out.
  ///
  /// - Parameter limit: How many descriptors are looked at. Each process costs one more.
  init(heldBy processes: [Int32], nodeDevice: dev_t?, imageDevice: dev_t?, limit: Int = 100_000) {
    var remaining = limit
    var seen: Set<FileID> = []
    for process in processes where remaining > 0 {
      remaining -= 1
      // A file of a writable layer has the device of its overlay, not that of the disk.
      let layerDevice = Files.device("/proc/\(process)/root")
      for file in Self.files(of: process, remaining: &remaining)
      where seen.insert(FileID(device: file.st_dev, inode: file.st_ino)).inserted {
        let bytes = Int(clamping: Int128(file.st_blocks) * 512)
        let disk = ResourceUsage.Disk(bytes: bytes, inodes: 1)
        if file.st_dev == nodeDevice {
          onNodeDisk = .sum([onNodeDisk, disk]) ?? disk
        } else if file.st_dev == imageDevice || file.st_dev == layerDevice {
          onImageDisk = .sum([onImageDisk, disk]) ?? disk
        }
      }
    }
  }

  private static func files(of process: Int32, remaining: inout Int) -> [stat] {
    // The listing needs a bound and `dirfd`. A process that has exited holds nothing.
    guard let stream = opendir("/proc/\(process)/fd") else { return [] }
    defer { closedir(stream) }
    var files: [stat] = []
    var target = [CChar](repeating: 0, count: Int(PATH_MAX))
    while remaining > 0, let entry = readdir(stream) {
      remaining -= 1
      let start = UnsafeRawPointer(entry) + (MemoryLayout<dirent>.offset(of: \.d_name) ?? 0)
      let name = start.assumingMemoryBound(to: CChar.self)
      // Unlike `stat`, reading the link asks no file system, so a mount that hangs does not hold it up.
      let length = readlinkat(dirfd(stream), name, &target, Int(PATH_MAX))
      let mayBeDeleted =
        length < 0
        ? errno == ENAMETOOLONG : target[..<length].suffix(suffix.count).elementsEqual(suffix) { $0 == $1 }
      var status = stat()
      guard mayBeDeleted, fstatat(dirfd(stream), name, &status, 0) == 0, status.st_nlink == 0 else {
        continue
      }
      files.append(status)
    }
    return files
  }
}
