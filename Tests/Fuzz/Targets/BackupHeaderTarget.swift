import Bytes

@testable import BackupFile

extension FuzzTarget {
  /// The header of a backup file. The input is also tried with its checksum, which no fuzzer would guess.
  static let backupHeader = FuzzTarget(name: "backup-header", maxBytes: BackupHeader.size) { input in
    var summed = ByteWriter()
    summed.raw(input.prefix(BackupHeader.size - 4))
    summed.fixed(CRC32C.sum(summed.bytes))
    for bytes in [input, summed.bytes] {
      guard let header = try? BackupHeader.parse(bytes) else { continue }
      try checkEqual(header.encoded, bytes, "a header that is written again")
      try check(header.length(ofPiece: header.snapshotPieces - 1) > 0, "the last piece is empty")
      try check(header.fileBytes < 1 << 43, "the file has no bound")
    }
  } seeds: {
    [
      ("plain", BackupHeader(manifestBytes: 9000, snapshotBytes: 3 << 20).encoded),
      ("encrypted", BackupHeader(manifestBytes: 9000, snapshotBytes: 57376, encryption: .init()).encoded),
    ]
  }
}
