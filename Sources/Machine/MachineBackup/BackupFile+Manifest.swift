internal import BackupFile
internal import KubeObject
internal import MachineState
internal import SnapshotFile

extension BackupManifest {
  /// What a master has now, dated in seconds since 1970.
  init(of machine: Machine, as user: ServiceUser, seconds: Int64) throws {
    self = try user.accessingFiles {
      try BackupManifest(
        time: Timestamp(seconds: seconds), settings: ClusterSettings.load(machine.layout),
        keys: SharedKeys(reading: machine.layout), arguments: machine.configuration.arguments)
    }
  }
}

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
