internal import Glibc
internal import Host
internal import PKI

/// Remembers the paths of PersistentVolumes that were the mount points of disks. If a disk is missing, as after a
/// reboot, its path is an empty directory, on which a database would start afresh. Upstream's kubelet lets it.
///
/// A record is named by the SHA-256 of the path, and holds the volume's UID. All methods block.
struct DiskRecords: Sendable {
  let root: String
  var isMountPoint: @Sendable (String) -> Bool = { path in
    stat(path: path)?.st_dev != stat(path: path + "/..")?.st_dev
  }

  private var directory: String { root + "/plugins/kubernetes.io/local-volume/disks" }

  private func file(of path: String) -> String { "\(directory)/\(Hex.encode(SHA256.hash(Array(path.utf8))))" }

  /// Throws if the volume's disk is missing, and otherwise brings the record up to date.
  func check(_ path: String, volumeUID: String) throws(PodEnvironmentError) {
    guard stat(path: path)?.type == S_IFDIR else { return }
    let (file, text) = (file(of: path), volumeUID + "\n")
    let isRecorded = (try? PodDirectory.nodeFile(file)) == text
    if isMountPoint(path) {
      // A full disk is no reason to refuse the pod.
      guard !isRecorded, (try? OpenFile.makeDirectories(directory, mode: 0o750)) != nil else { return }
      try? SmallFile.replace(file, with: Array(text.utf8), mode: 0o600)
    } else if isRecorded, isEmpty(path) {
      throw PodEnvironmentError(
        "\(path) is an empty directory, but a disk was mounted there. Mount that again, or remove \(file) on the "
          + "node to start without the data")
    } else {
      unlink(file)
    }
  }

  func isDiskMissing(at path: String) -> Bool {
    stat(path: file(of: path)) != nil && !isMountPoint(path) && isEmpty(path)
  }

  private func isEmpty(_ path: String) -> Bool {
    // The first entry ends the listing.
    (try? OpenFile(path: path).forEachEntry { _ throws(PodEnvironmentError) in throw PodEnvironmentError("") })
      != nil
  }
}
