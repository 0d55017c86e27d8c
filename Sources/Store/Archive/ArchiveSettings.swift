package import ObjectStorage

/// What an archiver is told. It holds secrets. The property names are a stored format.
package struct ArchiveSettings: Codable, Equatable, Sendable {
  package var location: StorageLocation
  package var passphrase: String
  /// Between full backups.
  package var intervalSeconds: Double = 6 * 3600
  package var retentionSeconds: Double = 7 * 86400
  /// How long changes are gathered before an upload.
  package var flushSeconds: Double = 3

  package init(location: StorageLocation, passphrase: String) {
    self.location = location
    self.passphrase = passphrase
  }

  var policy: ArchivePolicy {
    ArchivePolicy(
      flush: .seconds(flushSeconds), every: .seconds(intervalSeconds), keep: .seconds(retentionSeconds))
  }
}
