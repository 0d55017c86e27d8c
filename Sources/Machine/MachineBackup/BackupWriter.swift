internal import Host
internal import SnapshotFile

/// Writes the format that `BackupHeader` describes, with one piece in memory at a time.
enum BackupWriter {
  static func write(
    _ manifest: BackupManifest, snapshot: SnapshotReader, to file: PartialFile, passphrase: String?,
    cost: BackupHeader.Encryption = .init()
  ) throws {
    let json = try manifest.encoded()
    guard BackupHeader.manifestLimits.contains(json.count) else {
      throw CommandFailure("the cluster's keys and settings are too large for a backup: \(json.count) bytes")
    }
    var header = BackupHeader(manifestBytes: json.count, snapshotBytes: snapshot.size)
    var stream: SecretStream?
    if let passphrase {
      var parameters = cost
      stream = try SecretStream(creating: &parameters, passphrase: passphrase)
      header.encryption = parameters
    }
    let (start, checksum) = (header.encoded, SnapshotChecksum())
    func append(_ bytes: [UInt8]) throws {
      checksum.update(bytes[...])
      try file.append(bytes[...])
    }
    try append(start)
    try append(stream?.seal(json, header: start) ?? json)
    for index in 0..<header.snapshotPieces {
      let piece = try snapshot.bytes(
        at: index * BackupHeader.pieceBytes, count: header.length(ofPiece: index))
      try append(stream?.seal(piece, header: start) ?? piece)
    }
    try file.append(checksum.digest[...])
  }
}
