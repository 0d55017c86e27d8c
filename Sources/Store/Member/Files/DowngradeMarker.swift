internal import Host

#if canImport(Glibc)
  internal import Glibc
#endif

/// Tells whether the previous release has run on a data directory since a downgrade began. The marker lies in the
/// folder for incoming snapshots, which that release empties when it starts and this one does not.
enum DowngradeMarker {
  static let name = "downgrade"

  static func write(in snapshotFolder: String) throws {
    try DurableFile.write([], to: "\(snapshotFolder)/\(name)")
    try DurableFile.syncDirectory(of: "\(snapshotFolder)/\(name)")
  }

  static func exists(in snapshotFolder: String) -> Bool {
    access("\(snapshotFolder)/\(name)", F_OK) == 0
  }
}
