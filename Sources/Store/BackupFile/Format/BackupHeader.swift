internal import Bytes

/// The start of a backup file, which is never encrypted.
///
/// The header is followed by the manifest as one piece, the snapshot in pieces of `pieceBytes`, and the SHA-256 of
/// all that. With a passphrase, each piece is a message of libsodium's secretstream that also authenticates the
/// header. The checksum then only serves to tell a damaged file from a wrong passphrase.
///
/// Invariant: a parsed header is within the limits below, so a file cannot ask for unbounded memory or time.
package struct BackupHeader: Equatable, Sendable {
  /// The parameters of Argon2id, which derives the key from the passphrase, and the header of the secretstream.
  struct Encryption: Equatable, Sendable {
    static let saltBytes = 16
    static let streamHeaderBytes = 24
    /// What secretstream adds to each piece.
    static let overhead = 17

    /// The defaults are those of the second recommendation in section 4 of RFC 9106, but for libsodium's one lane.
    var passes: UInt32 = 3
    var memoryKiB: UInt32 = 64 << 10
    var salt = [UInt8](repeating: 0, count: saltBytes)
    var streamHeader = [UInt8](repeating: 0, count: streamHeaderBytes)
  }

  static let size = 80
  static let version: UInt32 = 1
  static let pieceBytes = 1 << 20
  static let checksumBytes = 32
  package static let manifestLimits = 1...(16 << 20)
  private static let snapshotLimits = 1...(1 << 42)
  private static let passLimits: ClosedRange<UInt32> = 1...16
  private static let memoryLimitsKiB: ClosedRange<UInt32> = 8...(1 << 20)
  private static let magic = Array("TERNBKUP".utf8)

  var manifestBytes: Int
  var snapshotBytes: Int
  var encryption: Encryption?

  var snapshotPieces: Int { (snapshotBytes + Self.pieceBytes - 1) / Self.pieceBytes }
  var overhead: Int { encryption == nil ? 0 : Encryption.overhead }
  var fileBytes: Int {
    Self.size + manifestBytes + snapshotBytes + (1 + snapshotPieces) * overhead + Self.checksumBytes
  }

  /// The length of a piece of the snapshot, without the overhead.
  func length(ofPiece index: Int) -> Int { min(Self.pieceBytes, snapshotBytes - index * Self.pieceBytes) }

  var encoded: [UInt8] {
    let parameters = encryption ?? Encryption(passes: 0, memoryKiB: 0)
    var writer = ByteWriter()
    writer.raw(Self.magic)
    writer.fixed(Self.version)
    writer.fixed(UInt32(manifestBytes))
    writer.fixed(UInt64(snapshotBytes))
    writer.fixed(UInt32(encryption == nil ? 0 : 1))
    writer.fixed(parameters.passes)
    writer.fixed(parameters.memoryKiB)
    writer.raw(parameters.salt + parameters.streamHeader)
    writer.fixed(CRC32C.sum(writer.bytes))
    return writer.bytes
  }

  /// `bytes` are the first `size` of a file, or all of a shorter one.
  static func parse(_ bytes: [UInt8]) throws(BackupProblem) -> BackupHeader {
    guard bytes.starts(with: magic) else { throw magic.starts(with: bytes) ? .truncated : .notBackup }
    guard bytes.count >= size else { throw .truncated }
    func number<Number: FixedWidthInteger>(_: Number.Type, at offset: Int) -> Number {
      bytes[offset..<offset + Number.bitWidth / 8].reversed().reduce(0) { $0 << 8 | Number($1) }
    }
    // Later versions keep the place of this checksum, so that damage is not mistaken for one of them.
    guard number(UInt32.self, at: size - 4) == CRC32C.sum(bytes[..<(size - 4)]) else { throw .altered }
    let version = number(UInt32.self, at: 8)
    guard version == Self.version else { throw .unknownVersion(version) }
    var header = BackupHeader(
      manifestBytes: Int(number(UInt32.self, at: 12)),
      snapshotBytes: Int(clamping: number(UInt64.self, at: 16)))
    guard manifestLimits.contains(header.manifestBytes), snapshotLimits.contains(header.snapshotBytes) else {
      throw .invalid("a length in its header is out of bounds")
    }
    if number(UInt32.self, at: 24) == 1 {
      let encryption = Encryption(
        passes: number(UInt32.self, at: 28), memoryKiB: number(UInt32.self, at: 32),
        salt: Array(bytes[36..<52]),
        streamHeader: Array(bytes[52..<76]))
      guard passLimits.contains(encryption.passes), memoryLimitsKiB.contains(encryption.memoryKiB) else {
        throw .invalid("the cost of its key derivation is out of bounds")
      }
      header.encryption = encryption
    }
    guard header.encoded[...] == bytes[..<size] else { throw .invalid("its cipher is unknown") }
    return header
  }
}
