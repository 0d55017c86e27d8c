internal import BackupFile
internal import SnapshotFile

extension BackupWriter {
  static func write(
    _ manifest: BackupManifest, snapshot: SnapshotReader, to file: PartialFile, key: BackupKey?
  ) throws {
    try write(manifest: manifest.encoded(), snapshot: snapshot, key: key) { try file.append($0) }
  }
}

extension BackupReader {
  init(path: String, passphrase: String?) throws {
    try self.init(SnapshotReader(path: path), key: passphrase.map(BackupKey.init(passphrase:)))
  }
}
