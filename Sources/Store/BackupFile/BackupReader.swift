internal import SnapshotFile

/// Reads the format that `BackupHeader` describes, with one piece in memory at a time.
package struct BackupReader {
  private let file: any ByteSource
  private let header: BackupHeader
  private let key: BackupKey?

  /// Throws a `BackupProblem` for what the header and the length of the file show.
  package init(_ file: any ByteSource, key: BackupKey?) throws {
    self.file = file
    self.key = key
    header = try Self.header(of: file)
    guard file.size == header.fileBytes else {
      throw file.size < header.fileBytes ? BackupProblem.truncated : .altered
    }
    guard (key == nil) == (header.encryption == nil) else {
      throw key == nil ? BackupProblem.missingPassphrase : .needlessPassphrase
    }
  }

  private static func header(of file: any ByteSource) throws -> BackupHeader {
    let start = try file.bytes(at: 0, count: min(file.size, BackupHeader.size))
    do {
      return try BackupHeader.parse(start)
    } catch {
      throw error == .notBackup && SnapshotChecksum.canEnd(fileOfLength: file.size)
        ? BackupProblem.plainSnapshot : error
    }
  }

  /// Verifies the whole file, and passes the snapshot to `consume` in pieces, which are not to be trusted before
  /// this returns.
  package func read(_ consume: ([UInt8]) throws -> Void = { _ in }) throws -> (
    manifest: [UInt8], sha256: [UInt8]
  ) {
    var stream: SecretStream?
    if let parameters = header.encryption, let key {
      stream = try SecretStream(reading: parameters, key: key)
    }
    let (start, checksum) = (header.encoded, SnapshotChecksum())
    checksum.update(start[...])
    var offset = start.count
    func nextPiece(length: Int) throws -> [UInt8]? {
      let stored = try file.bytes(at: offset, count: length + header.overhead)
      offset += stored.count
      checksum.update(stored[...])
      return stream == nil ? stored : stream?.open(stored, header: start)
    }
    // Even if this cannot be decrypted, the rest is read: only the checksum can say whose fault that is.
    let json = try nextPiece(length: header.manifestBytes)
    for index in 0..<header.snapshotPieces {
      let piece = try nextPiece(length: header.length(ofPiece: index))
      guard json != nil else { continue }
      guard let piece else { throw BackupProblem.altered }
      try consume(piece)
    }
    guard try file.bytes(at: offset, count: BackupHeader.checksumBytes) == checksum.digest else {
      throw BackupProblem.altered
    }
    guard let json else { throw BackupProblem.wrongPassphrase }
    return (json, checksum.digest)
  }
}
