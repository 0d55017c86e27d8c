internal import Host
internal import SnapshotFile

/// Writes the format that `BackupHeader` describes, with one piece in memory at a time.
package enum BackupWriter {
  package static func write(
    manifest: [UInt8], snapshot: any ByteSource, key: BackupKey?,
    to output: (ArraySlice<UInt8>) throws -> Void
  ) throws {
    guard BackupHeader.manifestLimits.contains(manifest.count) else {
      throw CommandFailure(
        "the cluster's keys and settings are too large for a backup: \(manifest.count) bytes")
    }
    var header = BackupHeader(manifestBytes: manifest.count, snapshotBytes: snapshot.size)
    var stream: SecretStream?
    if let key {
      var parameters = key.parameters
      stream = try SecretStream(creating: &parameters, key: key)
      header.encryption = parameters
    }
    let (start, checksum) = (header.encoded, SnapshotChecksum())
    func append(_ bytes: [UInt8]) throws {
      checksum.update(bytes[...])
      try output(bytes[...])
    }
    try append(start)
    try append(stream?.seal(manifest, header: start) ?? manifest)
    for index in 0..<header.snapshotPieces {
      let piece = try snapshot.bytes(
        at: index * BackupHeader.pieceBytes, count: header.length(ofPiece: index))
      try append(stream?.seal(piece, header: start) ?? piece)
    }
    try output(checksum.digest[...])
  }
}
