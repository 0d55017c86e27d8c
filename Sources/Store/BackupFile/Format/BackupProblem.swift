/// Why a file cannot be restored. The description follows the file's name.
package enum BackupProblem: Error, Equatable, CustomStringConvertible {
  case notBackup
  case plainSnapshot
  case unknownVersion(UInt32)
  case truncated
  case altered
  case invalid(String)
  case missingPassphrase
  case needlessPassphrase
  case wrongPassphrase

  /// Whether the bytes are not those that were written.
  package var isCorruption: Bool { [.altered, .truncated, .notBackup].contains(self) }

  package var description: String {
    switch self {
    case .notBackup: "is not a backup. Use a file that `tern backup` has written."
    case .plainSnapshot:
      "is a snapshot of the store, without the cluster's keys and settings. On a master of that cluster, "
        + "`tern backup save FILE --snapshot SNAPSHOT` makes a backup of it."
    case .unknownVersion(let version):
      "has format version \(version), and this release reads version \(BackupHeader.version). Install the "
        + "release that wrote it, or a later one."
    case .truncated: "is truncated. Copy it again, or use another backup."
    case .altered: "is damaged or was altered. Copy it again, or use another backup."
    case .invalid(let reason): "is not a valid backup: \(reason)"
    case .missingPassphrase: "is encrypted. Give its passphrase with --passphrase-file."
    case .needlessPassphrase:
      "is not encrypted, so the passphrase cannot prove where it comes from. If you trust the file, leave "
        + "--passphrase-file out."
    case .wrongPassphrase: "is intact, but the passphrase is wrong."
    }
  }
}
