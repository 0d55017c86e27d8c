internal import Host
internal import Logging

#if canImport(Glibc)
  internal import Glibc
#endif

/// Tells whether the previous release has run on a data directory since a downgrade began. The marker lies in the
/// folder for incoming snapshots, which that release empties when it starts and this one does not.
///
/// It is written in advance. Otherwise a member that crashed right after it had stored a downgrade would miss its
/// marker, and the leader would raise the level again while the user installs the previous release.
enum DowngradeMarker {
  static let name = "downgrade"

  /// To be called at each start. Returns whether the marker was there before.
  static func prepare(in snapshotFolder: String, isDowngrading: Bool, logger: Logger) -> Bool {
    if access("\(snapshotFolder)/\(name)", F_OK) == 0 { return true }
    do {
      if !isDowngrading { try write(in: snapshotFolder) }
    } catch {
      // A full disk must not prevent a start, and the downgrade itself writes the marker again.
      logger.warning("failed to write the downgrade marker", metadata: ["error": "\(error)"])
    }
    return false
  }

  static func write(in snapshotFolder: String) throws {
    try DurableFile.write([], to: "\(snapshotFolder)/\(name)")
    try DurableFile.syncDirectory(of: "\(snapshotFolder)/\(name)")
  }
}
