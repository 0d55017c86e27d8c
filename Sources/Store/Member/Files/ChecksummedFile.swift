internal import Bytes
internal import Failpoints
internal import Host

#if canImport(Glibc)
  internal import Glibc
#endif

/// A small file of the data directory. Its last four bytes are the CRC32C of the rest.
enum ChecksummedFile {
  /// Returns the contents without the checksum, or nil if the file does not exist. Throws `CorruptFile` if the
  /// checksum does not match.
  static func read(_ path: String) throws -> [UInt8]? {
    guard let contents = try DurableFile.contents(of: path) else { return nil }
    guard contents.count >= 4 else { throw CorruptFile(path: path) }
    let body = contents.dropLast(4)
    var tail = ByteReader(contents.suffix(4))
    guard try tail.fixed(UInt32.self) == CRC32C.sum(body) else { throw CorruptFile(path: path) }
    return Array(body)
  }

  /// Replaces the file atomically and durably: writes and syncs `PATH.new`, renames it, and syncs the directory.
  static func replace(_ path: String, with body: [UInt8]) throws {
    var writer = ByteWriter(capacity: body.count + 4)
    writer.raw(body)
    writer.fixed(CRC32C.sum(body))
    let temporary = path + ".new"
    try DurableFile.write(writer.bytes, to: temporary)
    Failpoints.reach(.smallFileBeforeRename)
    guard rename(temporary, path) == 0 else { throw FileError(action: "rename", path: path, errno: errno) }
    Failpoints.reach(.smallFileRenamed)
    try DurableFile.syncDirectory(of: path)
  }
}

package struct CorruptFile: Error, CustomStringConvertible {
  package let path: String

  package var description: String { "\(path) is corrupt: checksum mismatch" }
}
