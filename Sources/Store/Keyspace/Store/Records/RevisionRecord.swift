internal import Bytes
internal import LMDB

/// One version as history holds it: `revisions` maps main (8 bytes) ‖ sub (4) ‖ chunk (2), big-endian, to a
/// piece of
///
///     kind ‖ key length ‖ value length ‖ main − createRevision ‖ version ‖ lease ‖ key ‖ value
///
/// (lengths and numbers as varints), each piece with its CRC32C. A piece fills at most eight pages, so that a
/// long value never asks LMDB for a long run of contiguous free pages.
///
/// LMDB rounds a long record up to whole pages. So what would fill less than half of the last page becomes a piece
/// of its own, which shares a page with others: a version of 8,250 bytes takes two pages and 78 bytes, not three
/// pages. Readers take pieces of any length.
struct RevisionRecord {
  /// 8 pages of 4,096 bytes less the page header and the checksum.
  static let chunkLength = 8 * 4096 - overhead
  private static let overhead = 16 + RecordChecksum.size
  /// LMDB keeps a piece of up to this length in a leaf page.
  private static let longestTail = 2000
  static let keyLength = 14
  static let maximumChunks = Int(UInt16.max)

  var info: VersionInfo
  var value: [UInt8]

  /// Calls `body` with the key of a piece.
  @inline(__always)
  static func withKey<R, Failure>(
    _ revision: Revision, chunk: Int, _ body: (UnsafeRawBufferPointer) throws(Failure) -> R
  ) throws(Failure) -> R {
    precondition(
      revision.sub >= 0 && revision.sub <= Int64(UInt32.max), "invalid sub-revision \(revision.sub)")
    precondition(chunk < maximumChunks, "a version exceeds \(maximumChunks) chunks")
    let key = (
      UInt64(bitPattern: revision.main).bigEndian, UInt32(truncatingIfNeeded: revision.sub).bigEndian,
      UInt16(truncatingIfNeeded: chunk).bigEndian
    )
    return try withUnsafeBytes(of: key, body)
  }

  static func key(_ revision: Revision, chunk: Int, into key: inout [UInt8]) {
    key.removeAll(keepingCapacity: true)
    withKey(revision, chunk: chunk) { key.append(contentsOf: $0) }
  }

  /// The revision and chunk of a key of `revisions`.
  static func place(_ key: UnsafeRawBufferPointer) throws(LMDBError) -> (revision: Revision, chunk: Int) {
    guard key.count == keyLength else { throw .corrupt("invalid history key length \(key.count)") }
    let main = Int64(bitPattern: key.bigEndian(at: 0, as: UInt64.self))
    let sub = Int64(key.bigEndian(at: 8, as: UInt32.self))
    return (Revision(main: main, sub: sub), Int(key.bigEndian(at: 12, as: UInt16.self)))
  }

  private static let deletion: UInt8 = 1

  struct Header {
    var isDeletion: Bool
    var keyLength: Int
    var valueLength: Int
    var createRevision: Int64
    var version: Int64
    var lease: LeaseID
    /// Bytes of the header itself.
    var length: Int

    var total: Int { length + keyLength + valueLength }

    init(_ bytes: UnsafeRawBufferPointer, main: Int64) throws(LMDBError) {
      var reader = RawReader(bytes)
      let kind = try reader.byte()
      guard kind <= deletion else { throw .corrupt("unknown version type \(kind)") }
      isDeletion = kind == deletion
      keyLength = try reader.length()
      valueLength = try reader.length()
      createRevision = main &- Int64(bitPattern: try reader.varint())
      version = Int64(bitPattern: try reader.varint())
      lease = LeaseID(bitPattern: try reader.varint())
      length = reader.offset
    }
  }

  // MARK: Write

  /// Writes a version from the generation's buffers into the pages that LMDB reserves for it.
  static func write(
    _ version: DeltaVersion, of generation: Generation, with cursor: inout Cursor, _ tally: ContentTally
  ) throws(LMDBError) {
    let revision = version.revision
    let keyLength = generation.tree.table.length(ofKey: Int(version.key))
    let header = ShortRecord {
      $0.byte(version.isDeletion ? deletion : 0)
      $0.varint(UInt64(keyLength))
      $0.varint(UInt64(version.value.count))
      $0.varint(UInt64(bitPattern: revision.main &- version.createRevision))
      $0.varint(UInt64(bitPattern: version.version))
      $0.varint(UInt64(bitPattern: version.lease))
    }
    let total = header.count + keyLength + Int(version.value.count)
    var (chunk, offset) = (0, 0)
    while offset < total {
      let length = pieceLength(of: total - offset)
      try withKey(revision, chunk: chunk) { (key) throws(LMDBError) in
        let record = try cursor.append(key, reserving: length + RecordChecksum.size)
        let piece = UnsafeMutableRawBufferPointer(rebasing: record[..<length])
        header.withBytes { copy($0, at: -offset, into: piece) }
        generation.tree.table.withKey(Int(version.key)) { copy($0, at: header.count - offset, into: piece) }
        generation.values.withBytes(version.value) {
          copy($0, at: header.count + keyLength - offset, into: piece)
        }
        let checksum = RecordChecksum.checksum(key: key, body: UnsafeRawBufferPointer(piece))
        record.storeBytes(of: checksum.littleEndian, toByteOffset: length, as: UInt32.self)
        tally.appended(UnsafeRawBufferPointer(record), under: key, to: .revisions)
      }
      chunk += 1
      offset += length
    }
  }

  /// The length of the next piece, when `rest` bytes of a version are left.
  static func pieceLength(of rest: Int) -> Int {
    if rest >= chunkLength { return chunkLength }
    let tail = (rest + overhead) % 4096
    return tail < rest && tail <= longestTail ? rest - tail : rest
  }

  /// Copies the part of `source` that overlaps `target`, if it begins at `offset` from the start of `target`.
  private static func copy(
    _ source: UnsafeRawBufferPointer, at offset: Int, into target: UnsafeMutableRawBufferPointer
  ) {
    let (start, end) = (max(offset, 0), min(offset + source.count, target.count))
    guard start < end else { return }
    UnsafeMutableRawBufferPointer(rebasing: target[start..<end])
      .copyMemory(from: UnsafeRawBufferPointer(rebasing: source[start - offset..<end - offset]))
  }

  /// Deletes all pieces of a version; nothing happens when there are none.
  static func delete(
    _ revision: Revision, in transaction: borrowing WriteTransaction, _ databases: Databases,
    _ tally: ContentTally
  ) throws(LMDBError) {
    guard let first = try record(revision, chunk: 0, transaction.handle, databases) else { return }
    var key: [UInt8] = []
    var rest = try Header(first, main: revision.main).total
    for chunk in 0..<maximumChunks {
      RevisionRecord.key(revision, chunk: chunk, into: &key)
      guard let length = try tally.remove(key, from: .revisions, transaction, databases) else { return }
      rest -= length - RecordChecksum.size
      if rest <= 0 { return }
    }
  }

  // MARK: Read

  /// A piece of a version without its checksum; nil when it is not there.
  private static func record(
    _ revision: Revision, chunk: Int, _ handle: TransactionHandle, _ databases: Databases,
    prefetchingIn environment: Environment? = nil
  ) throws(LMDBError) -> UnsafeRawBufferPointer? {
    try withKey(revision, chunk: chunk) { (key) throws(LMDBError) in
      guard let record = try handle.get(key, from: databases.revisions) else { return nil }
      environment?.willRead(record)
      return try RecordChecksum.verified(key: key, record: record, "a version")
    }
  }

  /// Returns whether `key` is that of a later piece of a version whose first piece is gone.
  static func isOrphan(
    _ key: UnsafeRawBufferPointer, _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> Bool {
    let (revision, chunk) = try place(key)
    if chunk == 0 { return false }
    return try record(revision, chunk: 0, handle, databases) == nil
  }

  /// Brings the pieces of a version into the page cache.
  static func prefetch(_ version: VersionInfo, _ session: ReadSession) throws(LMDBError) {
    var (chunk, rest) = (0, version.key.count + version.valueLength)
    while rest > 0, chunk < maximumChunks,
      let piece = try record(
        version.revision, chunk: chunk, session.handle(), session.databases,
        prefetchingIn: session.environment)
    {
      chunk += 1
      rest -= piece.count
    }
  }

  struct Parts: OptionSet {
    let rawValue: UInt8
    static let key = Parts(rawValue: 1)
    static let value = Parts(rawValue: 2)
  }

  /// The value of a version that the index knows of.
  static func value(
    of version: VersionInfo, _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> [UInt8] {
    let found = try read(version.revision, wants: [.value], handle, databases)
    guard found.value.count == version.valueLength else {
      throw .corrupt(
        """
        revision \(version.revision.main).\(version.revision.sub) has a value of \(found.value.count) \
        bytes, but the index records \(version.valueLength)
        """)
    }
    return found.value
  }

  /// The key, or the value, or both, of a version that must be there.
  static func read(
    _ revision: Revision, wants: Parts, _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> RevisionRecord {
    guard let first = try record(revision, chunk: 0, handle, databases) else {
      throw .corrupt(
        "revision \(revision.main).\(revision.sub) is in the index but not in the history")
    }
    return try decode(revision, first: first, wants: wants, handle, databases)
  }

  /// `first` is the verified first piece.
  static func decode(
    _ revision: Revision, first: UnsafeRawBufferPointer, wants: Parts,
    _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> RevisionRecord {
    let header = try Header(first, main: revision.main)
    let keyEnd = header.length + header.keyLength
    var userKey: [UInt8] = []
    var value: [UInt8] = []
    if header.total == first.count {
      if wants.contains(.key) { userKey = [UInt8](first[header.length..<keyEnd]) }
      if wants.contains(.value) { value = [UInt8](first[keyEnd..<header.total]) }
    } else {
      if wants.contains(.key) {
        userKey = try gather(header.length..<keyEnd, of: revision, header, first, handle, databases)
      }
      if wants.contains(.value) {
        value = try gather(keyEnd..<header.total, of: revision, header, first, handle, databases)
      }
    }
    let info = VersionInfo(
      key: userKey, revision: revision, createRevision: header.createRevision, version: header.version,
      lease: header.lease, valueLength: header.valueLength, isDeletion: header.isDeletion)
    return RevisionRecord(info: info, value: value)
  }

  /// Returns `range` of the bytes of a version that has several pieces.
  private static func gather(
    _ range: Range<Int>, of revision: Revision, _ header: Header, _ first: UnsafeRawBufferPointer,
    _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> [UInt8] {
    var bytes: [UInt8] = []
    // The lengths come from the disk: what is reserved for them stays below what the map can hold.
    bytes.reserveCapacity(min(range.count, 1 << 24))
    var (piece, chunk, offset) = (first, 0, 0)
    while true {
      let end = offset + piece.count
      guard end <= header.total else {
        throw .corrupt("revision \(revision.main).\(revision.sub) has \(end) bytes, expected \(header.total)")
      }
      let part = range.clamped(to: offset..<end)
      bytes.append(
        contentsOf: UnsafeRawBufferPointer(
          rebasing: piece[part.lowerBound - offset..<part.upperBound - offset]))
      if end >= range.upperBound { return bytes }
      chunk += 1
      guard chunk < maximumChunks, let next = try record(revision, chunk: chunk, handle, databases),
        !next.isEmpty
      else {
        throw .corrupt("chunk \(chunk) of revision \(revision.main).\(revision.sub) is missing")
      }
      (piece, offset) = (next, end)
    }
  }
}
